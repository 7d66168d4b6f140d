package ledger

import (
	"errors"
	"fmt"
	"io"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

func TestMain(m *testing.M) {
	processtest.Main()
	goleak.VerifyTestMain(m)
}

// version1 is the build before the command "interest".
type version1 struct{ *Ledger }

func (version1) ApplicationVersion() uint64 { return 1 }

func (v version1) ApplyBatch(batch []rsm.Call) error {
	known := slices.Clone(batch)
	for i := range known {
		known[i].Command = strings.Replace(known[i].Command, "interest", "unknown", 1)
	}
	err := v.Ledger.ApplyBatch(known)
	for i := range known {
		batch[i].Result = known[i].Result
	}
	return err
}

// naive keeps its state in bbolt, but implements only rsm.StateMachine.
type naive struct {
	rsm.StateMachine
	db rsm.Persistent
}

func (n naive) Apply(index uint64, command string) string {
	batch := []rsm.Call{{Index: index, Command: command}}
	if err := errors.Join(n.db.ApplyBatch(batch), n.db.Commit(nil)); err != nil {
		return err.Error()
	}
	return batch[0].Result
}

// shortLog keeps no entries before a checkpoint, so a node that lags needs a
// snapshot.
func shortLog(c replicated.LogConfig) (replog.Protocol, error) {
	return raft.New(raft.Config{Voters: c.Nodes, ElectionTimeout: c.ElectionTimeout, NoTrailingEntries: true})
}

// cluster has simulated logs and a simulated network, and real databases.
type cluster struct {
	*testing.T
	*replicatedtest.Cluster
	ledgers map[machine.NodeID]*Ledger
	// naive selects that application, and old is the node that runs version1.
	naive bool
	old   machine.NodeID
}

func run(t *testing.T, c *cluster, f func()) {
	dir, id := t.TempDir(), machine.NodeID(0)
	c.ledgers = map[machine.NodeID]*Ledger{}
	defer func() {
		for _, l := range c.ledgers {
			require.NoError(t, l.Close())
		}
	}()
	replicatedtest.Run(t, replicatedtest.Config{
		Change: func(config *replicated.Config) {
			id, config.CommitDelay, config.SnapshotBytes, config.Log = config.ID, CommitDelay, 4<<10, shortLog
		},
		App: func() rsm.StateMachine {
			if l := c.ledgers[id]; l != nil {
				require.NoError(t, l.Close())
			}
			l, err := Open(filepath.Join(dir, fmt.Sprint(id)))
			require.NoError(t, err)
			c.ledgers[id] = l
			var app interface {
				rsm.StateMachine
				rsm.Persistent
			} = l
			if id == c.old {
				app = version1{l}
			}
			if c.naive {
				return naive{app, app}
			}
			return app
		},
	}, func(t *testing.T, nodes *replicatedtest.Cluster) {
		c.T, c.Cluster = t, nodes
		f()
	})
}

// request returns the status code and body of a node's response.
func (c *cluster) request(id machine.NodeID, method, path, body string) string {
	w := httptest.NewRecorder()
	Handler(c.Node(id), c.ledgers[id]).ServeHTTP(w, httptest.NewRequest(method, path, strings.NewReader(body)))
	return strconv.Itoa(w.Code) + " " + strings.TrimSpace(w.Body.String())
}

func (c *cluster) post(command string) string { return c.request(1, "POST", "/commands", command) }

// balances returns alice's balance at each node, or "stopped".
func (c *cluster) balances() (all []string) {
	time.Sleep(10 * time.Second) // virtual time, in which the nodes compare results
	for id := machine.NodeID(1); id <= 3; id++ {
		if c.Node(id).Err() != nil {
			all = append(all, "stopped")
		} else {
			all = append(all, strings.TrimPrefix(c.request(id, "GET", "/accounts/alice", ""), "200 "))
		}
	}
	return all
}

func TestThreeWaysToDiverge(t *testing.T) {
	restart := func(c *cluster) {
		c.Crash(2)
		c.Start(2)
	}
	diskError := func(c *cluster) {
		require.NoError(c, c.ledgers[3].db.Close())
		require.Equal(c, "200 10", c.post("deposit alice 5"))
	}
	for _, test := range []struct {
		name     string
		cluster  cluster
		event    func(*cluster)
		balances []string
		err      string // of the node that has stopped
	}{
		{"restart", cluster{}, restart, []string{"5", "5", "5"}, ""},
		{"restart, naive", cluster{naive: true}, restart, []string{"5", "stopped", "5"}, "the replay of the log differs"},
		{"disk error", cluster{}, diskError, []string{"10", "10", "stopped"}, "database not open"},
		{"disk error, naive", cluster{naive: true}, diskError, []string{"10", "10", "stopped"}, "node 3 has diverged"},
		{"upgrade", cluster{old: 3}, func(c *cluster) {
			require.Regexp(c, "^503 .*node 3", c.post("interest alice 900"))
			require.Equal(c, []string{"5", "5", "5"}, c.balances())
			c.Stop(3)
			c.old = 0
			c.Start(3)
			require.Equal(c, []string{"5", "5", "5"}, c.balances())
			require.Equal(c, "200 50", c.post("interest alice 900"))
		}, []string{"50", "50", "50"}, ""},
		{"upgrade, naive", cluster{naive: true, old: 3}, func(c *cluster) {
			_, err := c.Node(1).Do(c.Context(), "interest alice 900")
			require.NoError(c, err)
		}, []string{"50", "50", "stopped"}, "node 3 has diverged"},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := &test.cluster
			run(t, c, func() {
				require.Equal(c, "200 5", c.post("deposit alice 5"))
				require.Equal(c, []string{"5", "5", "5"}, c.balances())
				require.NoError(c, c.Node(1).Transfer(c.Context(), 1)) // results come from the leader
				test.event(c)
				require.Equal(c, test.balances, c.balances())
				if i := slices.Index(test.balances, "stopped"); i >= 0 {
					require.ErrorContains(c, c.Node(machine.NodeID(i+1)).Err(), test.err)
				}
			})
		})
	}
}

func TestCommandsAndCatchUp(t *testing.T) {
	c := &cluster{}
	run(t, c, func() {
		c.Stop(3)
		for _, step := range [][2]string{
			{"deposit alice 5", "200 5"},
			{"transfer alice bob 2", "200 3"},
			{"transfer alice bob 4", "422 rejected: insufficient funds"},
			{"transfer alice alice 1", "422 rejected: invalid command"},
			{"deposit alice -1", "422 rejected: invalid amount"},
			{"deposit alice 1000000000000000", "422 rejected: the name or balance"},
			{"", "422 rejected: the command has 0 words"},
			{strings.Repeat("x", 2000), "400"},
		} {
			require.Regexp(c, "^"+step[1], c.post(step[0]))
		}
		for range 10 { // until the log is compacted
			c.post(strings.Repeat("x", 1000))
		}
		time.Sleep(time.Minute)
		before, err := os.Stat(c.ledgers[3].path)
		require.NoError(c, err)
		c.Start(3)
		require.Equal(c, []string{"3", "3", "3"}, c.balances())
		after, err := os.Stat(c.ledgers[3].path)
		require.NoError(c, err)
		require.False(c, os.SameFile(before, after), "node 3 has restored a snapshot")
		want := digest(c.ledgers[1])
		require.Equal(c, want, digest(c.ledgers[3]))
		require.Contains(c, want, "transfer alice bob 2")
	})
}

func digest(l *Ledger) string {
	var text strings.Builder
	v := l.Digest()
	_, err := v.WriteTo(&text)
	if err := errors.Join(err, v.(io.Closer).Close()); err != nil {
		panic(err)
	}
	return text.String()
}
