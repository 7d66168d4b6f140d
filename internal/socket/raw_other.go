//go:build !linux || race

package socket

import "net"

func wrap(c *net.TCPConn) net.Conn { return c }
