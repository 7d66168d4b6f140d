// Package socket makes small reads and writes on TCP connections cheaper.
//
// A regular system call wakes the Go runtime's monitor thread, which then polls
// every 20 µs until the process is idle again. That costs more than a small
// message does. Calls on a non-blocking socket need no monitoring, so on Linux
// this package makes raw ones. Race builds keep using package net, whose calls
// the detector treats as synchronization.
package socket

import "net"

// Wrap returns a connection that behaves like conn and has the same methods. It
// returns conn itself unless that is a *net.TCPConn.
func Wrap(conn net.Conn) net.Conn {
	if c, ok := conn.(*net.TCPConn); ok {
		return wrap(c)
	}
	return conn
}
