//go:build !race

package socket

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"unsafe"
)

type conn struct {
	*net.TCPConn
	raw syscall.RawConn
}

// maxRaw bounds the bytes of one raw call, because it cannot be preempted.
const maxRaw = 128 << 10

func wrap(c *net.TCPConn) net.Conn {
	raw, err := c.SyscallConn()
	if err != nil {
		return c
	}
	return &conn{c, raw}
}

func (c *conn) Read(b []byte) (int, error) {
	if len(b) == 0 {
		return c.TCPConn.Read(b)
	}
	n, err := c.call("read", syscall.SYS_READ, c.raw.Read, b[:min(len(b), maxRaw)])
	if n == 0 && err == nil {
		return 0, io.EOF
	}
	return n, err
}

func (c *conn) Write(b []byte) (int, error) {
	if len(b) == 0 || len(b) > maxRaw {
		return c.TCPConn.Write(b)
	}
	return c.call("write", syscall.SYS_WRITE, c.raw.Write, b)
}

// call reads once, or writes all of b. poll waits until the socket is ready, and
// keeps concurrent calls from interleaving. Errors are like those of package net.
func (c *conn) call(op string, trap uintptr, poll func(func(fd uintptr) bool) error, b []byte) (int, error) {
	var result struct { // one allocation
		n     int
		errno syscall.Errno
	}
	err := poll(func(fd uintptr) bool {
		for {
			rest := b[result.n:]
			n, _, errno := syscall.RawSyscall(trap, fd, uintptr(unsafe.Pointer(&rest[0])), uintptr(len(rest)))
			switch errno {
			case 0:
				if result.n += int(n); trap == syscall.SYS_READ || result.n == len(b) {
					return true
				}
			case syscall.EINTR:
			case syscall.EAGAIN:
				return false
			default:
				result.errno = errno
				return true
			}
		}
	})
	if failed, ok := errors.AsType[*net.OpError](err); ok {
		failed.Op = op
	} else if result.errno != 0 {
		err = &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: os.NewSyscallError(op, result.errno)}
	}
	return result.n, err
}
