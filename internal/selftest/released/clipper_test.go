//go:build extended

package released

// This file also runs at the releases since dd5ee4ed, and must use only the API of
// that commit. One of its writers is built with another standard library, so it
// imports little, and needs nothing from other files but must and journal_test.go.

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// A clip requests the first bytes of a text, in one of several shapes.
type clip struct {
	Shape string
	Text  string
	Bytes int
}

var typedClips replicated.Typed[clip, any]

// clips has commands whose results depend on the implementation of encoding/json,
// and similar ones whose results do not.
var clips = []clip{
	{"string", "café", 3},
	{"string", "café", 4}, // ends within a character
	{"string", "\ufffd", 3},
	{"string", "\ufffdé", 4}, // has both spellings of U+FFFD
	{"string", `\ufffd`, 6},
	{"object", "<café>", 7},
	{"object", "日本語", 5},
	{"key", "café", 4},
	{"quoted", "café", 4},
	{"document", `{"Counts":[1]}`, 14},
	{"document", `{"Counts":["one"]}`, 18},
	{"document", "\"a\nb\"", 5},
	{"document", `"\x"`, 4},
}

func (c clip) result() (any, error) {
	text := c.Text[:c.Bytes]
	switch c.Shape {
	case "object":
		return struct{ Text string }{text}, nil
	case "key":
		return map[string]int{text: c.Bytes}, nil
	case "quoted":
		return struct {
			Text string `json:",string"`
		}{text}, nil
	case "document":
		var document struct{ Counts []int }
		err := json.Unmarshal([]byte(text), &document)
		return document, err
	}
	return text, nil
}

// A clipper is a journal of clips.
type clipper struct {
	*journal
	result func(clip) (any, error)
}

func (c clipper) Apply(_ uint64, command string) string {
	return typedClips.Apply(command, func(request clip) (any, error) {
		c.text += fmt.Sprintf("%s %+q;", request.Shape, request.Text[:request.Bytes])
		return c.result(request)
	})
}

func (c clipper) Digest() io.WriterTo { return c.Snapshot() }

// A clipperOnDisk has its journal in a database.
type clipperOnDisk struct {
	*database
	clipper clipper
}

func (c clipperOnDisk) ApplyBatch(batch []rsm.Call) error {
	for i, call := range batch {
		batch[i].Result = c.clipper.Apply(call.Index, call.Command)
	}
	return nil
}

func (c clipperOnDisk) Digest() io.WriterTo { return c.Snapshot() }

// The fixtures of a clipperCluster.
const (
	clipsInMemory = "clips-in-memory"
	clipsOnDisk   = "clips-on-disk"
)

// A clipperCluster must be used in virtual time. In its fixtures, nodes 1 and 2 have
// stored the hashes of results that node 3 has to compute again.
type clipperCluster struct {
	*testing.T
	name, dir string
	// result applies to the nodes that start from now on.
	result func(clip) (any, error)

	network  *transporttest.Net
	nodes    []*replicated.Node
	journals []*journal
}

func newClipperCluster(t *testing.T, name string) *clipperCluster {
	c := &clipperCluster{T: t, name: name, dir: t.TempDir(), result: clip.result, network: transporttest.NewLocal(1)}
	t.Cleanup(c.stop)
	return c
}

func (c *clipperCluster) ctx() context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	c.Cleanup(cancel)
	return ctx
}

func clipperAddress(id machine.NodeID) string { return fmt.Sprintf("node%d:7000", id) }

// start starts nodes. Those after the third join the cluster.
func (c *clipperCluster) start(ids ...machine.NodeID) {
	for _, id := range ids {
		name := fmt.Sprint("node", id)
		config := replicated.Config{
			ID: id, Dir: filepath.Join(c.dir, name), Network: c.network.Host(name), SegmentBytes: 64 << 10,
			Peers: replicated.Peers{}, Join: id > 3,
		}
		for _, peer := range []machine.NodeID{1, 2, 3, id} {
			config.Peers[peer] = clipperAddress(peer)
		}
		app, state := c.newApp(id)
		node, err := replicated.Start(c.ctx(), app, config)
		require.NoError(c, err, "node %d", id)
		c.nodes = append(c.nodes, node)
		c.journals = append(c.journals, state)
	}
}

func (c *clipperCluster) newApp(id machine.NodeID) (rsm.StateMachine, *journal) {
	if c.name == clipsInMemory {
		state := &journal{}
		return clipper{state, c.result}, state
	}
	// Node 3 does not sync, so it loses its transactions when it stops.
	d := openDatabase(filepath.Join(c.dir, fmt.Sprint("database", id)), id != 3)
	return clipperOnDisk{d, clipper{&d.journal, c.result}}, &d.journal
}

func (c *clipperCluster) stop() {
	for _, n := range c.nodes {
		assert.NoError(c, n.Close(c.ctx())) // the other nodes must stop too
	}
	c.nodes = nil
	c.journals = nil
}

// applyClips applies all clips, and returns a line for each result.
func (c *clipperCluster) applyClips() (results string) {
	for _, request := range clips {
		result := must(c.nodes[0].Do(c.ctx(), must(typedClips.Encode(request))))
		results += fmt.Sprintf("%+q\n", result)
	}
	return results
}

// agreedState returns the journal, which must be the same on all nodes.
func (c *clipperCluster) agreedState() string {
	texts := make([]string, len(c.nodes))
	for i, n := range c.nodes {
		require.NoError(c, n.Read(c.ctx(), func() { texts[i] = c.journals[i].text }), "node %d", i+1)
		require.Equal(c, texts[0], texts[i], "node %d", i+1)
	}
	return texts[0]
}
