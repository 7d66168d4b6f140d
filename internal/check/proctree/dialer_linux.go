package proctree

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// Dialer returns the index of the command that has the other end of an accepted
// IPv4 loopback TCP connection open, or -1. Commands may be nil.
func Dialer(c net.Conn, commands []*Process) int {
	inode := socketInode(c.RemoteAddr().(*net.TCPAddr), c.LocalAddr().(*net.TCPAddr))
	if inode == 0 {
		return -1
	}
	owns := func(pid int) bool { return hasOpen(pid, fmt.Sprintf("socket:[%d]", inode)) }
	// Finding descendants reads all of /proc, so the likely owners come first.
	if i := slices.IndexFunc(commands, func(p *Process) bool { return p != nil && owns(p.PID) }); i >= 0 || owns(os.Getpid()) {
		return i
	}
	return slices.IndexFunc(commands, func(p *Process) bool { return p != nil && slices.ContainsFunc(descendants(p.supervisor), owns) })
}

// Abandoned reports whether no process has the other end of an accepted connection
// open anymore. [Dialer] then cannot tell who has dialed.
func Abandoned(c net.Conn) bool {
	return socketInode(c.RemoteAddr().(*net.TCPAddr), c.LocalAddr().(*net.TCPAddr)) == 0
}

// Identifiable returns an error if [Dialer] cannot recognize the command's connections.
func (p *Process) Identifiable() error {
	if _, err := os.Readlink(fmt.Sprintf("/proc/%d/fd/1", p.PID)); errors.Is(err, os.ErrPermission) {
		return fmt.Errorf("%w: run the test as the server's user, or with CAP_SYS_PTRACE", err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	if socketInode(l.Addr().(*net.TCPAddr), &net.TCPAddr{}) == 0 {
		err = errors.New("sock_diag does not find TCP sockets: use a kernel with CONFIG_INET_DIAG, and allow netlink sockets")
	}
	return errors.Join(err, l.Close())
}

func hasOpen(pid int, file string) bool {
	descriptors, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid)) // the pattern is valid
	return slices.ContainsFunc(descriptors, func(descriptor string) bool {
		target, _ := os.Readlink(descriptor) // it may have been closed
		return target == file
	})
}

// diagRequest is a netlink message with an inet_diag_req_v2: see sock_diag(7).
type diagRequest struct {
	syscall.NlMsghdr
	Family, Protocol      uint8
	_                     [6]byte
	LocalPort, RemotePort [2]byte
	Local, Remote         [16]byte
	_                     uint32
	Cookie                int64
}

// diagResponse is a netlink message with an inet_diag_msg.
type diagResponse struct {
	syscall.NlMsghdr
	_     [68]byte
	Inode uint32
}

// socketInode looks up one TCP socket, and returns 0 if that fails. Reading
// /proc/net/tcp instead takes seconds on a busy machine.
func socketInode(local, remote *net.TCPAddr) uint32 {
	const sockDiagByFamily, noCookie = 20, -1
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC, syscall.NETLINK_INET_DIAG)
	if err != nil {
		return 0
	}
	kernel := os.NewFile(uintptr(fd), "sock_diag")
	defer kernel.Close() //nolint:errcheck // nothing is buffered
	request := diagRequest{Family: syscall.AF_INET, Protocol: syscall.IPPROTO_TCP, Cookie: noCookie}
	request.NlMsghdr = syscall.NlMsghdr{Len: uint32(binary.Size(request)), Type: sockDiagByFamily, Flags: syscall.NLM_F_REQUEST}
	binary.BigEndian.PutUint16(request.LocalPort[:], uint16(local.Port))
	binary.BigEndian.PutUint16(request.RemotePort[:], uint16(remote.Port))
	copy(request.Local[:], local.IP.To4())
	copy(request.Remote[:], remote.IP.To4())
	if binary.Write(kernel, binary.NativeEndian, request) != nil {
		return 0
	}
	var response diagResponse
	datagram := make([]byte, binary.Size(response))
	size, _ := kernel.Read(datagram) // decoding fails too then
	if _, err := binary.Decode(datagram[:size], binary.NativeEndian, &response); err != nil || response.Type != sockDiagByFamily {
		return 0
	}
	return response.Inode
}
