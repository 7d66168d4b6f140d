// Package descriptors divides the process's file descriptors, so that
// connections cannot take those that storage needs.
package descriptors

// others is the share of the log, snapshots, listeners and outgoing connections.
const others = 96

// Database returns how many files the database may keep open.
func Database() int { return min(max(limit()/8, 80), 1000) }

// Connections returns how many connections the server may accept.
func Connections() int { return max(limit()-Database()-others, limit()/4) }
