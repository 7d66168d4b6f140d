//go:build extended

package main

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestMeasure(t *testing.T) {
	checkout := fstest.MapFS{
		"raft/a.go":          {Data: []byte("package raft\nfunc (n *Node) Step() {\n}\nfunc encode() {}\nfunc elect() {}\n")},
		"host/a.go":          {Data: []byte("package host\nfunc (n *Node) Step() {}\n")},
		"internal/fifo/a.go": {Data: []byte("package fifo\nfunc (q *Queue[T]) Push() {}\n")},
	}
	proved, err := parseProofs("./raft: proved 1 theorems\nfunctions: (*Node).Step, (*fifo.Queue).Push, elect\n")
	require.NoError(t, err)
	profile := "mode: atomic\n" +
		module + "raft/a.go:3.1,3.2 4 30\n" +
		module + "raft/a.go:4.1,4.2 2 10\n" + // it is not listed
		module + "raft/a.go:5.1,5.2 10 1\n" + // it is rare
		module + "host/a.go:2.1,2.2 3 10\n" + // it has the name of a proved function
		module + "internal/fifo/a.go:2.1,2.2 1 10\n" +
		module + self + "/main.go:2.1,2.2 7 10\n"
	s, err := measure(checkout, profile, proved, 10)
	require.NoError(t, err)
	require.Equal(t, share{
		distinct: fraction{proved: 5, all: 10},
		executed: fraction{proved: 14, all: 19},
		provedIn: map[string]int{"raft": 4, "internal/fifo": 1},
	}, s)

	_, err = parseProofs("./raft: proved 1 theorems\n")
	require.ErrorContains(t, err, "with -v")
}
