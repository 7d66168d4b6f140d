package faulttest

import (
	"strconv"
	"syscall"
)

// reserve keeps other processes from listening on a port of 127.0.0.1. Its socket
// does not listen, so connections are refused, as by a dead server. If the port
// cannot be had, reserve does nothing: the test itself may be listening there.
func reserve(port string) (release func()) {
	number, err := strconv.Atoi(port)
	if err != nil {
		return func() {}
	}
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return func() {}
	}
	share := func(on int) { _ = syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, on) }

	// The dead server's connections linger on the port, so the bind must share it.
	share(1)
	_ = syscall.Bind(fd, &syscall.SockaddrInet4{Port: number, Addr: [4]byte{127, 0, 0, 1}})
	share(0)
	return func() {
		// A process that is just being started has a copy of the socket until its exec.
		share(1)
		_ = syscall.Close(fd)
	}
}
