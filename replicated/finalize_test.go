package replicated_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/release7"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

type note struct {
	Text string
	At   time.Time
}

var notes replicated.Typed[note, string]

// notebook keeps its notes, and the bytes of its last command. It returns a note's text.
type notebook struct {
	replicated.Value[[]note]
	last string
}

func (n *notebook) Apply(_ uint64, command string) string {
	n.last = command
	return notes.Apply(command, func(added note) (string, error) {
		n.State = append(n.State, added)
		return added.Text, nil
	})
}

func (n *notebook) Query(query string) string {
	return notes.Apply(query, func(asked note) (string, error) { return asked.Text, nil })
}

func (n *notebook) count() int { return len(n.State) }

var (
	binaryNote = note{Text: "caf\xe9"}
	zonedNote  = note{At: time.Date(2027, 1, 10, 12, 0, 0, 0, time.FixedZone("", 3600))}
)

func newNotebook() jobCounter { return new(notebook) }

// upgradeAll starts the founders as if release 7 had created their cluster.
func (b *builds) upgradeAll(build func() jobCounter) {
	b.t.Helper()
	b.startAll(build)
	b.leader()
	b.stopAll()
	for _, id := range b.founded.IDs() {
		release7.Backdate(b.t, b.disks[id].Folder())
	}
	b.startAll(build)
	b.leader()
}

func (b *builds) clientConfig() replicated.ClientConfig {
	return replicated.ClientConfig{Network: b.network.Host("client")}
}

func (b *builds) isDue(id machine.NodeID) bool {
	b.t.Helper()
	s, err := b.nodes[id].Status()
	require.NoError(b.t, err)
	return s.FinalizationDue != ""
}

// lastCommand returns the bytes of the last command, and a snapshot after it.
func (b *builds) lastCommand() (command, snapshot string) {
	b.t.Helper()
	app := b.apps[1].(*notebook)
	var written bytes.Buffer
	require.NoError(b.t, b.nodes[1].Read(b.ctx(), func() {
		command = app.last
		_, err := app.Snapshot().WriteTo(&written)
		require.NoError(b.t, err)
	}))
	return command, written.String()
}

// waysToSend returns each way in which a caller can pass a note to a cluster.
func (b *builds) waysToSend(client *replicated.Client) map[string]func(note) (string, error) {
	batch := func(to replicated.BatchDoer) func(note) (string, error) {
		return func(n note) (string, error) {
			result := notes.DoBatch(b.ctx(), to, []note{n})[0]
			return result.Value, result.Err
		}
	}
	stream := func(to replicated.Streamer) func(note) (string, error) {
		return func(n note) (string, error) {
			future, err := notes.Stream(to).Submit(b.ctx(), n)
			if err != nil {
				return "", err
			}
			return future.Wait(b.ctx())
		}
	}
	type wrapper struct{ replicated.Doer }
	return map[string]func(note) (string, error){
		"a node":            func(n note) (string, error) { return notes.Do(b.ctx(), b.nodes[2], n) },
		"a wrapper":         func(n note) (string, error) { return notes.Do(b.ctx(), wrapper{b.nodes[2]}, n) },
		"a client":          func(n note) (string, error) { return notes.Do(b.ctx(), client, n) },
		"a node's batch":    batch(b.nodes[2]),
		"a client's batch":  batch(client),
		"a node's stream":   stream(b.nodes[2]),
		"a client's stream": stream(client),
	}
}

func TestNewFormsWaitForTheFinalization(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		b.upgradeAll(newNotebook)
		require.True(t, b.isDue(1))
		require.Contains(t, b.log.String(), "tenet node finalize")
		require.Empty(t, b.serves(1, 0).Problems())
		client := replicated.NewClient([]string{buildsAddress(3)}, b.clientConfig())
		defer func() { require.NoError(t, client.Close()) }()

		ways := b.waysToSend(client)
		for name, send := range ways {
			_, err := send(binaryNote)
			require.ErrorIs(t, err, replicated.ErrNotFinal, name)
			require.ErrorIs(t, err, replicated.ErrNotApplied, name)

			_, err = send(zonedNote)
			require.NoError(t, err, name)
			command, snapshot := b.lastCommand()
			require.JSONEq(t, `{"Text":"","At":"2027-01-10T12:00:00+01:00"}`, command, name)
			require.Contains(t, snapshot, `{"At":"2027-01-10T12:00:00+01:00"}]`)
		}
		_, err := notes.Query(b.ctx(), client, binaryNote)
		require.ErrorIs(t, err, replicated.ErrNotFinal)

		require.NoError(t, replicated.Finalize(b.ctx(), buildsAddress(2), b.clientConfig()))
		time.Sleep(time.Second) // virtual: so long does a client go on sending times in the old form
		for name, send := range ways {
			text, err := send(binaryNote)
			require.NoError(t, err, name)
			require.Equal(t, binaryNote.Text, text, name)

			_, err = send(zonedNote)
			require.NoError(t, err, name)
			command, snapshot := b.lastCommand()
			require.Contains(t, command, "%tenet-zoned%", name)
			require.Contains(t, snapshot, "/3600}]")
		}
		text, err := notes.Query(b.ctx(), client, binaryNote)
		require.NoError(t, err)
		require.Equal(t, binaryNote.Text, text)

		b.restart(3, newNotebook())
		b.add(4, replicated.Member{}, newNotebook())
		b.allAgree(3 * len(ways))
		for id := range b.nodes {
			require.False(t, b.isDue(id), "node %d", id)
		}
	})
}

func TestANewClusterIsFinal(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		b.startAll(newNotebook)
		_, err := notes.Do(b.ctx(), b.nodes[1], binaryNote)
		require.NoError(t, err)
		require.False(t, b.isDue(1))
		require.NoError(t, b.nodes[1].Finalize(b.ctx()))
		require.NotContains(t, b.log.String(), "finalize")
	})
}

func TestFinalizeNeedsEveryMember(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		b.upgradeAll(newNotebook)
		b.add(4, replicated.Member{Kind: replicated.Learner}, newNotebook())
		require.True(t, b.isDue(4), "a node that joins must not end the rollback")
		b.stop(4)
		// See operate/compatibility.md#Finalize the upgrade.
		require.ErrorContains(t, b.nodes[1].Finalize(b.ctx()), "node 4 does not respond, so it may run release 7: start it with this release, or remove it")
		time.Sleep(time.Minute) // virtual
		require.True(t, b.isDue(1))

		// The remedy of the error works, and a node that was about to join follows by itself.
		require.NoError(t, b.nodes[1].Remove(b.ctx(), 4))
		b.start(5, newNotebook())
		time.Sleep(time.Second)
		require.NoError(t, b.nodes[1].Finalize(b.ctx()))
		require.NoError(t, b.nodes[1].Add(b.ctx(), replicated.Member{ID: 5, Address: buildsAddress(5)}))
		time.Sleep(5 * time.Second)
		require.False(t, b.isDue(5))

		b.stop(3)
		require.NoError(t, b.nodes[2].Finalize(b.ctx()), "it is safe to repeat")
	})
}
