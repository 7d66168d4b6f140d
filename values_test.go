package tenet_test

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/release7"
	"github.com/tenet-go/tenet/kv"
	kvclient "github.com/tenet-go/tenet/kv/client"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/replicated"
)

// A generic interface needs its type at compile time. So these tests draw random trees of
// one type, and those of package internal/codec also draw the types.

// storable has the parts that a state can hold.
type storable struct {
	Text   string              `json:",omitzero"`
	Number float64             `json:",omitzero"`
	At     time.Time           `json:",omitzero"`
	List   []storable          `json:",omitzero"`
	ByName map[string]storable `json:",omitzero"`
}

// anyValue adds those that are sometimes refused.
type anyValue struct {
	Parts   storable
	Dynamic any
	Hidden  struct{ cents int64 }
	Absent  *[]int
}

func drawStorable(t *rapid.T, depth int) (s storable) {
	text := rapid.SampledFrom([]string{"", "café", "caf\xe9", "caf\xe8", "base64:"})
	s.Text = text.Draw(t, "text")
	s.Number = rapid.SampledFrom([]float64{0, 0.1, 1e300, math.Inf(1)}).Draw(t, "number")
	s.At = rapid.SampledFrom([]time.Time{
		{}, time.Unix(5, 7).UTC(), time.Unix(5, 0).In(time.FixedZone("", 3600)), time.Unix(1<<40, 0).UTC(),
	}).Draw(t, "time")
	if depth > 0 && rapid.Bool().Draw(t, "nested") {
		s.List = []storable{drawStorable(t, depth-1)}
		s.ByName = map[string]storable{text.Draw(t, "key"): drawStorable(t, depth-1), "caf\xe8": {}}
	}
	return s
}

func drawAnyValue(t *rapid.T) (v anyValue, isRefused bool) {
	v.Parts = drawStorable(t, 2)
	v.Dynamic = rapid.SampledFrom([]any{nil, 0.5, "caf\xe9", int64(1<<53 + 1)}).Draw(t, "dynamic")
	switch rapid.IntRange(0, 7).Draw(t, "fault") {
	case 5:
		v.Dynamic = storable{}
	case 6:
		v.Hidden.cents = 500
	case 7:
		v.Absent = new([]int)
	default:
		return v, false
	}
	return v, true
}

var (
	valueCommands replicated.Typed[anyValue, int]
	valueResults  replicated.Typed[int, anyValue]
)

// valueKeeper stores its commands. A number as its command returns next.
type valueKeeper struct {
	replicated.Value[[]storable]
	last, next anyValue
}

func (k *valueKeeper) Apply(_ uint64, command string) string {
	if command == "0" {
		return valueResults.Apply(command, func(int) (anyValue, error) { return k.next, nil })
	}
	return valueCommands.Apply(command, func(v anyValue) (int, error) {
		k.last = v
		k.State = append(k.State, v.Parts)
		return 0, nil
	})
}

func (k *valueKeeper) Query(query string) string {
	return replicated.Typed[anyValue, anyValue]{}.Apply(query, func(v anyValue) (anyValue, error) { return v, nil })
}

// lone returns the configuration of a cluster of one node.
func lone(network *transporttest.Net, name string, disk *disktest.Disk) tenet.Config {
	return tenet.Config{
		ID: 1, Peers: tenet.Peers{1: name + ":1"}, Network: network.Host(name), Folder: disk.Folder(), SegmentBytes: 1 << 20,
	}
}

func TestAValueIsEqualOrRefusedInEveryInterface(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		value, isRefused := drawAnyValue(r)
		rapid.SyncTest(r, func(t *rapid.T) {
			network := transporttest.NewLocal(1)
			app := &valueKeeper{next: value}
			node, err := replicated.Start(background, app, lone(network, "app", disktest.New(1)))
			require.NoError(t, err)
			defer func() { require.NoError(t, node.Close(background)) }()
			client := replicated.NewClient([]string{"app:1"}, replicated.ClientConfig{Network: network.Host("client")})
			defer func() { require.NoError(t, client.Close()) }()
			store, err := tenet.StartKV(background, lone(network, "kv", disktest.New(2)))
			require.NoError(t, err)
			defer func() { require.NoError(t, store.Shutdown(background)) }()
			cell, err := tenet.StartRegister[anyValue](background, lone(network, "register", disktest.New(3)), register.Config{})
			require.NoError(t, err)
			defer func() { require.NoError(t, cell.Shutdown(background)) }()
			require.NoError(t, cell.Join(background))

			check := func(name string, refusal, err error, read func() (anyValue, error)) {
				if isRefused {
					require.ErrorIs(t, err, refusal, name)
					require.Regexp(t, `\.(Dynamic|Hidden|Absent)`, err.Error(), "the error names the field")
					return
				}
				require.NoError(t, err, name)
				got, err := read()
				require.NoError(t, err, name)
				require.Equal(t, value, got, name)
			}

			_, err = valueCommands.Do(background, node, value)
			check("a command", tenet.ErrNotApplied, err, func() (anyValue, error) { return app.last, nil })
			result, err := valueResults.Do(background, client, 0)
			check("a result", tenet.ErrUnknown, err, func() (anyValue, error) { return result, nil })
			answer, err := replicated.Typed[anyValue, anyValue]{}.Query(background, client, value)
			check("a query", tenet.ErrNotApplied, err, func() (anyValue, error) { return answer, nil })

			keys := kv.In[anyValue](store, "")
			_, err = keys.Put(background, "key", value)
			check("a key", tenet.ErrNotApplied, err, func() (anyValue, error) { return keys.Ref("key").Get(background, store) })
			replace := func(anyValue) (anyValue, error) { return value, nil }
			_, err = keys.Ref("key").Update(background, store, replace)
			check("a reference", tenet.ErrNotApplied, err, func() (anyValue, error) { return keys.Ref("key").Get(background, store) })
			check("a register", tenet.ErrNotApplied, cell.Update(background, replace), func() (anyValue, error) { return cell.Read(background) })

			var snapshot bytes.Buffer
			_, err = app.Snapshot().WriteTo(&snapshot)
			require.NoError(t, err)
			var restored valueKeeper
			require.NoError(t, restored.Restore(&snapshot))
			require.Equal(t, app.State, restored.State)
		})
	})
}

func TestAStoreAndARegisterWaitForTheFinalization(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		kvDisk, registerDisk := disktest.New(1), disktest.New(2)
		start := func() (*tenet.KV, *register.Register[string]) {
			config := lone(network, "kv", kvDisk)
			config.AutoActivate = true // which must not end the way back to release 7
			store, err := tenet.StartKV(background, config)
			require.NoError(t, err)
			cell, err := tenet.StartRegister[string](background, lone(network, "register", registerDisk), register.Config{})
			require.NoError(t, err)
			return store, cell
		}
		// Release 7 has activated no version in a new store, and neither does a wrapped service.
		wrapped := struct{ *kvclient.Service }{kvclient.NewService()}
		node, err := replicated.Start(background, wrapped, lone(network, "kv", kvDisk))
		require.NoError(t, err)
		require.NoError(t, node.Read(background, func() {}))
		require.NoError(t, second(kv.In[int](kvclient.New(kvclient.NewService().At(node)), "").Put(background, "used", 1)))
		require.NoError(t, node.Close(background))
		store, cell := start()
		require.NoError(t, cell.Join(background))
		require.NoError(t, errors.Join(store.Shutdown(background), cell.Shutdown(background)))
		release7.Backdate(t, kvDisk.Folder())
		release7.Backdate(t, registerDisk.Folder())

		store, cell = start()
		defer func() { require.NoError(t, errors.Join(store.Shutdown(background), cell.Shutdown(background))) }()
		tool := replicated.ClientConfig{Network: network.Host("client")}
		client := replicated.NewClient([]string{"kv:1"}, tool)
		defer func() { require.NoError(t, client.Close()) }()
		const binary = "caf\xe9"
		writeAll := func() []error {
			return []error{
				second(kv.In[string](store, "").Put(background, "a", binary)),
				second(kv.In[string](kvclient.New(client), "").Put(background, "b", binary)),
				cell.Update(background, func(string) (string, error) { return binary, nil }),
			}
		}
		sharesEntries := func() bool {
			time.Sleep(time.Minute) // virtual
			status, err := store.Node().Status()
			require.NoError(t, err)
			return status.SharesEntries
		}

		for i, err := range writeAll() {
			require.ErrorIs(t, err, tenet.ErrNotFinal, fmt.Sprint(i))
			require.ErrorIs(t, err, tenet.ErrNotApplied)
		}
		require.False(t, sharesEntries())

		require.NoError(t, replicated.Finalize(background, "kv:1", tool))
		require.NoError(t, replicated.Finalize(background, "register:1", tool))
		require.NoError(t, errors.Join(writeAll()...))
		require.True(t, sharesEntries())
	})
}
