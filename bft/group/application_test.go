package group_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/selftest/faulty"
	"github.com/tenet-go/tenet/internal/selftest/logtest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// The commands of two builds.
type (
	oldAdd struct {
		N    int
		Note string `json:",omitempty"`
	}
	newAdd struct{ N int }
)

// adder sums up its commands. Its query "bad" has a bug.
type adder struct {
	*faulty.Fault
	isNew bool
	sum   int
}

func (a *adder) add(n int) (int, error) {
	a.sum += n
	return a.sum, nil
}

func (a *adder) Apply(_ uint64, command string) string {
	a.In("Apply")
	if a.isNew {
		return replicated.Typed[newAdd, int]{}.Apply(command, func(c newAdd) (int, error) { return a.add(c.N) })
	}
	return replicated.Typed[oldAdd, int]{}.Apply(command, func(c oldAdd) (int, error) { return a.add(c.N) })
}

func (a *adder) Query(query string) string {
	a.In("Query")
	if query == "bad" {
		panic(fmt.Sprintf("a bug at %p", a)) // which differs between the nodes
	}
	return strconv.Itoa(a.sum)
}

func (a *adder) Snapshot() io.WriterTo {
	a.In("Snapshot")
	return sumView{a.Fault, a.sum}
}

func (a *adder) Restore(r io.Reader) error {
	a.In("Restore")
	_, err := fmt.Fscan(r, &a.sum)
	return err
}

type sumView struct {
	*faulty.Fault
	sum int
}

func (v sumView) WriteTo(w io.Writer) (int64, error) {
	v.In("WriteTo")
	return strings.NewReader(strconv.Itoa(v.sum)).WriteTo(w)
}

func (v sumView) Close() error {
	v.In("Close")
	return nil
}

type batchAdder struct{ *adder }

func (a batchAdder) ApplyBatch(batch []rsm.Call) error {
	a.In("ApplyBatch")
	for i, c := range batch {
		batch[i].Result = a.Apply(c.Index, c.Command)
	}
	return nil
}

// four is a cluster of adders in memory and in virtual time.
type four struct {
	*testing.T
	members group.Membership
	network *transporttest.Net
	client  *group.Client
	at      [5]struct {
		*group.Node
		disk  *disktest.Disk
		fault faulty.Fault
		log   logtest.Log
	}
}

func runFour(t *testing.T, checkpointBlocks uint32, test func(c *four)) {
	// Virtual time would stand still while the node waits for the lock of a blocked call.
	sched.PollLocks.Store(true)
	defer sched.PollLocks.Store(false)
	synctest.Test(t, func(t *testing.T) {
		c := &four{T: t, network: transporttest.NewLocal(1), members: grouptest.Members([]string{"n1:1", "n2:1", "n3:1", "n4:1"}, 1)}
		c.members.CheckpointBlocks = checkpointBlocks
		for id := 1; id <= 4; id++ {
			c.at[id].disk = disktest.New(uint64(id))
			c.restart(id, false)
		}
		var err error
		c.client, err = group.NewClient(group.ClientConfig{Members: c.members, Key: grouptest.Key("client", 1), Network: c.network.Host("client")})
		require.NoError(t, err)
		defer func() {
			require.NoError(t, c.client.Close())
			for id := 1; id <= 4; id++ {
				c.at[id].fault.Repair()
				c.stop(id)
			}
			time.Sleep(time.Minute) // virtual; a shutdown that has given up finishes in the background
		}()
		test(c)
	})
}

func (c *four) stop(id int) {
	if c.at[id].Node != nil {
		_ = c.at[id].Shutdown(context.Background()) // it may have failed
	}
}

func (c *four) start(id int, app rsm.StateMachine) error {
	c.stop(id)
	m := &c.at[id]
	var err error
	m.Node, err = group.Start(app, group.Config{
		Members: c.members, Key: grouptest.Key("node", id), SegmentBytes: 64 << 10, Logger: m.log.Logger(slog.LevelWarn),
		Folder: slowFolder{m.disk.Folder(), &m.fault}, Network: c.network.Host(fmt.Sprint("n", id)),
	})
	return err
}

func (c *four) restart(id int, isNew bool) *adder {
	app := &adder{Fault: &c.at[id].fault, isNew: isNew}
	require.NoError(c, c.start(id, app))
	return app
}

func (c *four) do(commands ...string) {
	for _, command := range commands {
		_, err := c.client.Do(c.within(time.Minute), command)
		require.NoError(c, err)
	}
}

func (c *four) addOnes(n int) {
	for range n {
		c.do(`{"N":1}`)
	}
}

func (c *four) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(c.Context(), d)
	c.Cleanup(cancel)
	return ctx
}

// requireSum requires that a node is ready, and has caught up.
func (c *four) requireSum(id int, app *adder, want int) {
	c.Helper()
	time.Sleep(10 * time.Second)
	require.NoError(c, c.at[id].ReadStale(func() { require.Equal(c, want, app.sum) }))
	require.True(c, c.at[id].Health(c.Context()).Ready)
}

func (c *four) requireStopped(id int, texts ...string) {
	c.Helper()
	time.Sleep(10 * time.Second)
	for _, text := range texts {
		require.ErrorContains(c, c.at[id].Err(), text)
	}
	require.Error(c, c.at[id].ReadStale(func() {}))
	require.NotEmpty(c, c.at[id].log.Lines("the node has stopped", texts[0]))
}

const (
	noted     = `{"N":10,"Note":"x"}`
	junk      = "junk"
	complaint = `unknown field "Note"`
)

func TestARemovedFieldStopsTheReplay(t *testing.T) {
	runFour(t, 0, func(c *four) {
		c.do(`{"N":1}`, junk, noted, `{"N":100}`)
		time.Sleep(time.Second)
		// No peer is left to ask, and the node is killed.
		c.at[1].disk.Kill()
		for id := 1; id <= 4; id++ {
			c.stop(id)
		}
		for range 2 {
			c.restart(1, true)
			c.requireStopped(1, "at command 3", "has executed before", complaint, "start a build that can decode it")
		}
		app := c.restart(1, false)
		c.restart(2, false)
		c.restart(3, false)
		c.requireSum(1, app, 111)
	})
}

func TestARemovedFieldStopsANodeThatCatchesUp(t *testing.T) {
	runFour(t, 0, func(c *four) {
		c.do(`{"N":1}`)
		c.stop(1)
		c.do(noted, `{"N":100}`)
		for range 2 {
			c.restart(1, true)
			c.requireStopped(1, "among the commands 2 to 2", complaint)
		}
		c.requireSum(1, c.restart(1, false), 111)
		require.Len(c, c.at[1].log.Lines("could not decode before the restart", "index=2"), 1)
	})
}

func TestARemovedFieldStopsANodeWhosePeersStillExecuteIt(t *testing.T) {
	runFour(t, 0, func(c *four) {
		c.do(`{"N":1}`)
		c.requireSum(1, c.restart(1, true), 1)
		c.do(noted)
		c.requireStopped(1, "among the commands 2 to 2", complaint)
	})
}

// One peer that claims to have decoded a command may be the faulty one.
func TestOnePeerStopsNoNode(t *testing.T) {
	runFour(t, 0, func(c *four) {
		app := c.restart(1, true)
		c.restart(2, true)
		c.restart(3, true)
		c.do(noted, `{"N":1}`)
		c.requireSum(1, app, 1)
	})
}

func TestCommandsThatNoBuildDecodesStopNoNode(t *testing.T) {
	runFour(t, 0, func(c *four) {
		c.do(junk, `{"N":1}`, junk, junk)
		for _, damage := range []func(*disktest.Disk){
			func(*disktest.Disk) {},
			(*disktest.Disk).Crash,
			func(d *disktest.Disk) { d.Damage("snapshots/decoded", 5) },
			func(d *disktest.Disk) { require.NoError(c, must(d.Folder().Sub("snapshots")).Remove("decoded")) }, // as of a release
		} {
			c.stop(1)
			damage(c.at[1].disk)
			c.requireSum(1, c.restart(1, true), 1)
			require.EqualValues(c, 3, c.at[1].Status().Skipped)
		}
		require.NotEmpty(c, c.at[1].log.Lines("wrong checksum"))
		require.Len(c, c.at[2].log.Lines("skipped a command"), 2, "the first and the second of three")
	})
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestAFieldCanBeRemovedOnceASnapshotCoversIt(t *testing.T) {
	runFour(t, 4, func(c *four) {
		c.do(noted)
		c.addOnes(5)
		time.Sleep(5 * time.Second)
		for id := 1; id <= 4; id++ {
			c.requireSum(id, c.restart(id, true), 15)
		}
	})
}

func TestAPanicInQueryFailsOnlyThatQuery(t *testing.T) {
	runFour(t, 1, func(c *four) {
		for range 3 {
			_, err := c.client.Query(c.within(time.Minute), "bad")
			require.ErrorIs(c, err, group.ErrNotApplied)
			require.ErrorContains(c, err, "the application's Query panicked")
		}
		time.Sleep(5 * time.Second)
		for id := 1; id <= 4; id++ {
			status := c.at[id].Status()
			require.EqualValues(c, 3, status.Panics)
			require.Equal(c, status.Height, status.Checkpoint, "the sessions are equal")
			require.Len(c, c.at[id].log.Lines("Query panicked", "application_test.go"), 1)
		}
		c.addOnes(1)
	})
}

func TestCallbacksThatPanic(t *testing.T) {
	stops := func(c *four, name string) {
		c.requireStopped(1, "the application's "+name+" panicked: "+faulty.Value, "application_test.go")
	}
	continues := func(c *four, name string) {
		require.NotZero(c, c.at[1].Status().Panics)
		require.Len(c, c.at[1].log.Lines("the application's "+name, "application_test.go"), 1)
		health := c.at[1].Health(c.Context())
		require.True(c, health.Ready)
		require.Equal(c, name != "Close", strings.Contains(fmt.Sprint(health.Problems), "has failed to write a snapshot"))

		c.at[1].fault.Repair()
		c.addOnes(2)
		time.Sleep(5 * time.Second)
		require.Empty(c, c.at[1].Health(c.Context()).Problems)
		require.NotZero(c, c.at[1].Status().Checkpoint)
	}
	for name, check := range map[string]func(*four, string){
		"Apply": stops, "ApplyBatch": stops, "Snapshot": continues, "WriteTo": continues, "Close": continues,
	} {
		t.Run(name, func(t *testing.T) {
			runFour(t, 2, func(c *four) {
				if name == "ApplyBatch" {
					require.NoError(c, c.start(1, batchAdder{&adder{Fault: &c.at[1].fault}}))
				}
				c.at[1].fault.Panic(name)
				c.addOnes(4)
				time.Sleep(5 * time.Second)
				check(c, name)
			})
		})
	}
	t.Run("ReadStale and Restore", func(t *testing.T) {
		runFour(t, 2, func(c *four) {
			app := c.restart(1, false)
			require.PanicsWithValue(c, faulty.Value, func() { _ = c.at[1].ReadStale(func() { panic(faulty.Value) }) })
			c.addOnes(4)
			c.requireSum(1, app, 4)
			c.at[1].fault.Panic("Restore")
			require.ErrorContains(c, c.start(1, app), "the application's Restore panicked")
			c.at[1].fault.Repair()
			c.requireSum(1, c.restart(1, false), 4)
		})
	})
}

func TestCallbacksThatBlock(t *testing.T) {
	for name, blamed := range map[string]string{
		"Apply": "Apply", "Query": "Query", "Snapshot": "Snapshot", "Restore": "Restore",
		"WriteTo": "WriteTo of a snapshot", "Close": "Close of a snapshot", "ReadStale": "function in ReadStale",
	} {
		t.Run(name, func(t *testing.T) {
			runFour(t, 2, func(c *four) {
				m := &c.at[1]
				m.fault.Block(name)
				if name == "Restore" {
					c.stop(1)
				}
				c.addOnes(6)
				_, err := c.client.Query(c.within(time.Minute), "")
				require.NoError(c, err)
				time.Sleep(5 * time.Second)
				switch name {
				case "Restore": // of the snapshot that it fetches
					c.restart(1, false)
				case "ReadStale":
					go func() { _ = m.ReadStale(func() { m.fault.In(name) }) }()
				}
				time.Sleep(15 * time.Second)

				want := "the application's " + blamed + " has not returned"
				health := m.Health(c.Context())
				require.False(c, health.Ready)
				require.Contains(c, fmt.Sprint(health.Problems), want)
				if name != "ReadStale" { // which is not among the node's goroutines
					require.ErrorContains(c, m.Shutdown(c.within(time.Second)), want)
				}
				m.fault.Repair()
				c.requireSum(1, c.restart(1, false), 6)
			})
		})
	}
}

// slowFolder has the fault "disk" in writes to the file "decoded".
type slowFolder struct {
	disk.Folder
	fault *faulty.Fault
}

func (f slowFolder) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	return slowFolder{sub, f.fault}, err
}

func (f slowFolder) Create(name string) (disk.File, error) {
	file, err := f.Folder.Create(name)
	if err != nil || name != "decoded" {
		return file, err
	}
	return slowFile{file, f.fault}, nil
}

type slowFile struct {
	disk.File
	fault *faulty.Fault
}

func (f slowFile) WriteAt(b []byte, offset int64) (int, error) {
	f.fault.In("disk")
	return f.File.WriteAt(b, offset)
}

func TestAStalledDiskIsNotBlamedOnTheApplication(t *testing.T) {
	runFour(t, 0, func(c *four) {
		c.at[1].fault.Block("disk")
		c.addOnes(1)
		time.Sleep(time.Second) // virtual; the result may have come from the other nodes
		require.ErrorContains(c, c.at[1].Shutdown(c.within(time.Second)), "the disk's write to snapshots/decoded has not returned")
	})
}
