package rafttest

import "github.com/tenet-go/tenet/explore"

// World is a global state of this package's systems, whose nodes are of known
// types. The nodes are in the order of their numbers, from 1 on.
type World struct{ *explore.World }
