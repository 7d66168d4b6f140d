package proctree

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Dialer returns the index of the command that has the other end of an accepted
// loopback TCP connection open, or -1. Commands may be nil.
func Dialer(c net.Conn, commands []*Process) int {
	// A table that changes while it is read can omit a socket, so each is read twice.
	for _, table := range []string{"tcp", "tcp6", "tcp", "tcp6"} {
		if socket := remoteSocket(table, c); socket != "" {
			return slices.IndexFunc(commands, func(p *Process) bool { return p != nil && p.hasOpen(socket) })
		}
	}
	return -1
}

// remoteSocket returns the name of the other end of c in /proc/PID/fd, or "".
func remoteSocket(table string, c net.Conn) string {
	const local, remote, inode = 1, 2, 9 // columns
	port := func(a net.Addr) string { return fmt.Sprintf(":%04X", a.(*net.TCPAddr).Port) }
	from, to := port(c.RemoteAddr()), port(c.LocalAddr())
	text, _ := os.ReadFile("/proc/net/" + table) // IPv6 may be disabled
	for line := range strings.Lines(string(text)) {
		f := strings.Fields(line)
		if len(f) > inode && strings.HasSuffix(f[local], from) && strings.HasSuffix(f[remote], to) {
			return "socket:[" + f[inode] + "]"
		}
	}
	return ""
}

func (p *Process) hasOpen(file string) bool {
	for _, pid := range descendants(p.supervisor) {
		descriptors, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid)) // the pattern is valid
		for _, descriptor := range descriptors {
			if target, _ := os.Readlink(descriptor); target == file { // it may have been closed
				return true
			}
		}
	}
	return false
}
