// Package lookup gives DNS lookups a time limit of their own.
//
// Tenet gives an attempt to reach a node a few seconds at most, so that it skips
// a dead machine quickly. But a resolver waits 5 s for a silent name server
// before it tries the next one. A lookup that ended with its attempt would never
// get that far.
//
// So the callers of [Host] and [Dial] share one lookup of each name, and a slow
// result is kept for a moment. An attempt then has two ways to succeed:
//
//   - [Within] waits for the lookup, and repeats the attempt. That is for a
//     caller that needs this node's response.
//   - [Keep] lets the lookup outlive the attempt, so that a later one finds the
//     result. That is for a caller that has other nodes to try.
//
// Both work through the context, so a transport.Network that wraps the real one
// still gets names. A simulated network never calls Host or Dial.
package lookup
