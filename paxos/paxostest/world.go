package paxostest

import "github.com/tenet-go/tenet/explore"

// World is a global state of this package's systems, whose nodes and client
// model are of known types.
type World struct{ *explore.World }
