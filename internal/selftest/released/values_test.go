//go:build extended

package released

// See services_15c13a1f2_test.go: this file must use only the API of that commit.

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"
	_ "time/tzdata" // for machines without a database of zones

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/kv"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/machine"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// valueZones has the machine's time zone for each fixture of values. The zone
// decides how a time is decoded, so a fixture is written and read in the same one.
var valueZones = map[string]string{"values-utc": "UTC", "values-berlin": "Europe/Berlin"}

// setMachineZone makes the process behave as if it had started with the variable TZ
// set to a zone, until the test ends. No other test may run meanwhile.
func setMachineZone(t *testing.T, name string) {
	zone := must(time.LoadLocation(name))
	_ = time.Local.String() // loads the real zone now, so that it cannot replace this one
	actual := *time.Local
	t.Cleanup(func() { *time.Local = actual })
	// The pointer stays, because package time treats that one specially.
	*time.Local = *zone
}

// These do nothing in the writer, whose release has only one form of a result or a state.
var (
	// asRecorded returns the text of a result that replays compare.
	asRecorded = func(result string) string { return result }
	// asUpgraded makes a Value that of a node whose upgrade is not final.
	asUpgraded = func(any) {}
)

// samples are values of one type. The release has stored each of them in every way
// that it did not refuse: as a command and a result of Typed, as the state of a
// Value, in a key, and in a register.
type samples[T any] struct {
	name   string
	values []T
	// foreign has commands and values of keys that no Go client has encoded.
	foreign []string
}

// anySamples are samples of any type.
type anySamples interface {
	// store is for the writer.
	store(*valueStores)
	// dump prints the stored bytes, and what an application gets for them.
	dump(*valueStores)
}

// valueStores are the services of a fixture of values. Each is a cluster of one node,
// so no peer can replace what it fails to read.
type valueStores struct {
	*env
	typed     *replicated.Server
	keys      kv.Source
	registers *host.Host
	// lastGroup is the last ID that an application or a register has got.
	lastGroup uint64
}

// The slots of the three services.
const (
	typedSlot machine.NodeID = iota + 1
	keysSlot
	registersSlot
)

// loneConfig is that of a cluster of one node, with the directory and address of a slot.
func (e *env) loneConfig(slot machine.NodeID) replicated.Config {
	c := e.config(slot)
	c.ID = 1
	c.Peers = replicated.Peers{1: peers[slot]}
	return c
}

// startLoneKV starts a kv service in a slot.
func (e *env) startLoneKV(slot machine.NodeID) *kvclient.Store {
	service := kvclient.NewService()
	node := must(replicated.Start(e.ctx(), service, e.loneConfig(slot)))
	e.stops = append(e.stops, func() error { return node.Close(e.ctx()) })
	return kvclient.New(service.At(node))
}

// runValueStores calls f for the samples of each type, while the services run.
func (e *env) runValueStores(f func(anySamples, *valueStores)) {
	s := &valueStores{env: e}
	e.start = func(*env) service {
		typed := e.loneConfig(typedSlot)
		s.typed = must(replicated.Open(typed))
		e.stops = append(e.stops, s.typed.Close)

		s.keys = e.startLoneKV(keysSlot)

		c := e.loneConfig(registersSlot)
		s.registers = must(host.Open(host.Config{
			ID: 1, Cluster: "released", Dir: c.Dir, Listen: c.Peers[1], Peers: c.Peers, Network: c.Network, SegmentBytes: c.SegmentBytes,
		}))
		e.stops = append(e.stops, s.registers.Close)
		return service{}
	}
	e.run(func(service) {
		for _, ofOneType := range allSamples() {
			f(ofOneType, s)
		}
	})
}

// dumpValues returns the transcript of an unpacked fixture.
func (e *env) dumpValues() string {
	e.runValueStores(anySamples.dump)
	return e.out.String()
}

func (s *valueStores) nextGroup() uint64 {
	s.lastGroup++
	return s.lastGroup
}

func (s *valueStores) startApp(app rsm.StateMachine) *replicated.Node {
	return must(s.typed.Start(s.ctx(), s.nextGroup(), app))
}

// A witness is an application that notes what happens to each command. Its logs
// are never compacted, so each start replays them.
type witness struct {
	journal
	apply func(command string) (result, note string)
}

func (w *witness) Apply(_ uint64, command string) string {
	result, note := w.apply(command)
	w.text += note + "\n"
	return result
}

// commandWitness gets values as commands. Its results describe them, so the record
// of results has what the application got when the release first applied them.
func (s samples[T]) commandWitness() *witness {
	return &witness{apply: func(command string) (result, note string) {
		got := "skipped"
		result = replicated.Typed[T, string]{}.Apply(command, func(value T) (string, error) {
			got = describe(value)
			return got, nil
		})
		return result, fmt.Sprintf("command %+q: %s", command, got)
	}}
}

// resultWitness returns the value at a position.
func (s samples[T]) resultWitness() *witness {
	return &witness{apply: func(command string) (result, note string) {
		var typed replicated.Typed[int, T]
		result = typed.Apply(command, func(position int) (T, error) { return s.values[position], nil })
		recorded := asRecorded(result)
		return result, fmt.Sprintf("result %s %+q: %s", command, recorded, describeRead(typed.Decode(recorded)))
	}}
}

// describeRead leaves out the text of an error, which may change.
func describeRead[T any](value T, err error) string {
	if err != nil {
		return "unreadable"
	}
	return describe(value)
}

func (s samples[T]) key(position int) string { return fmt.Sprint(s.name, "/", position) }

func (s samples[T]) stateFile(stores *valueStores, position int) string {
	return filepath.Join(stores.dir, fmt.Sprint("state-", s.name, "-", position))
}

func openRegister[T any](s *valueStores) *register.Register[T] {
	return must(register.Open[T](s.registers, register.Config{Group: s.nextGroup(), Nodes: must(quorum.Majority(1))}))
}

// verbatim is a kv.Codec that does not encode.
type verbatim struct{}

func (verbatim) Encode(value string) (string, error) { return value, nil }
func (verbatim) Decode(text string) (string, error)  { return text, nil }

// store ignores the errors of values that the release refuses. The transcript shows
// which those are.
func (s samples[T]) store(stores *valueStores) {
	commands := stores.startApp(s.commandWitness())
	results := stores.startApp(s.resultWitness())
	for position, value := range s.values {
		if command, err := (replicated.Typed[T, string]{}).Encode(value); err == nil {
			must(commands.Do(stores.ctx(), command))
		}
		must(results.Do(stores.ctx(), strconv.Itoa(position)))

		if state, err := encodeState(&replicated.Value[T]{State: value}); err == nil {
			require.NoError(stores, os.WriteFile(s.stateFile(stores, position), state, 0o644))
		}

		_ = kv.RefTo[T](s.key(position)).Put(stores.ctx(), stores.keys, value)

		r := openRegister[T](stores)
		require.NoError(stores, r.Join(stores.ctx()))
		_ = r.Update(stores.ctx(), func(T) (T, error) { return value, nil })
	}
	for i, text := range s.foreign {
		must(commands.Do(stores.ctx(), text))
		must(kv.InWith(stores.keys, "", verbatim{}).Put(stores.ctx(), s.key(len(s.values)+i), text))
	}
	settle() // the record of results is written in the background
}

func encodeState(state interface{ Snapshot() io.WriterTo }) ([]byte, error) {
	var snapshot bytes.Buffer
	_, err := state.Snapshot().WriteTo(&snapshot)
	return snapshot.Bytes(), err
}

func (s samples[T]) dump(stores *valueStores) {
	stores.printf("# %s", s.name)
	for _, w := range []*witness{s.commandWitness(), s.resultWitness()} {
		node := stores.startApp(w)
		require.NoError(stores, node.Read(stores.ctx(), func() { stores.out.WriteString(w.text) }))
		require.Empty(stores, must(node.Status()).Problems())
	}
	for position := range s.values {
		s.dumpState(stores, position)
	}
	for position := range len(s.values) + len(s.foreign) {
		s.dumpKey(stores, position)
	}
	for position := range s.values {
		// A register that has refused its value has the zero value.
		stores.printf("register %d: %s", position, describeRead(openRegister[T](stores).Read(stores.ctx())))
	}
}

func (s samples[T]) dumpState(stores *valueStores, position int) {
	stored, err := os.ReadFile(s.stateFile(stores, position))
	if errors.Is(err, fs.ErrNotExist) {
		stores.printf("state %d was refused", position)
		return
	}
	require.NoError(stores, err)
	var restored replicated.Value[T]
	asUpgraded(&restored)
	require.NoError(stores, restored.Restore(bytes.NewReader(stored)))
	stores.printf("state %d %+q: %s", position, stored, describe(restored.State))
	// Verify compares the bytes of a restored replica with those of one that has run on.
	require.Equal(stores, string(stored), string(must(encodeState(&restored))), "%s, state %d", s.name, position)
}

func (s samples[T]) dumpKey(stores *valueStores, position int) {
	stored, err := kv.InWith(stores.keys, "", verbatim{}).Get(stores.ctx(), s.key(position))
	if errors.Is(err, kv.ErrNotFound) {
		stores.printf("key %d was refused", position)
		return
	}
	require.NoError(stores, err)
	entry, err := kv.In[T](stores.keys, "").Get(stores.ctx(), s.key(position))
	got := describeRead(entry.Value, err)
	stores.printf("key %d %+q: %s", position, stored.Value, got)
	require.Equal(stores, got, describeRead(kv.RefTo[T](s.key(position)).Get(stores.ctx(), stores.keys)), "through a reference")
}
