package multipaxos_test

import (
	"fmt"
	"math"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// filled returns a value of a type in which nothing is empty: numbers are 1, and
// lists have two elements.
func filled(of reflect.Type) reflect.Value {
	v := reflect.New(of).Elem()
	switch of.Kind() {
	case reflect.Struct:
		for i := range of.NumField() {
			v.Field(i).Set(filled(of.Field(i).Type))
			if f := of.Field(i); f.Name == "Roster" && f.Type.Kind() == reflect.String {
				v.Field(i).SetString(roster(1, 0, 1).Data)
			}
		}
	case reflect.Slice:
		v.Set(reflect.Append(v, filled(of.Elem()), filled(of.Elem())))
	case reflect.String:
		v.SetString("x")
	case reflect.Int:
		v.SetInt(1)
	case reflect.Bool:
		v.SetBool(true)
	default:
		v.SetUint(1)
	}
	return v
}

// changed changes v in one place, calls f, and changes v back. It does so for
// every place in v.
func changed(v reflect.Value, f func()) {
	before := reflect.ValueOf(v.Interface())
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			changed(v.Field(i), f)
		}
		return
	case reflect.Slice:
		for i := range v.Len() {
			changed(v.Index(i), f)
		}
		v.Set(v.Slice(0, 1))
	case reflect.String:
		v.SetString(roster(1, 0, 2).Data)
	case reflect.Int:
		v.SetInt(2)
	case reflect.Bool:
		v.SetBool(false)
	default:
		v.SetUint(math.MaxUint32)
	}
	f()
	v.Set(before)
}

// stored are the encodings of a value of each message and record in which nothing
// is empty. They never change: storage and other nodes have them.
var stored = []struct {
	value   machine.Data
	encoded string
}{
	{multipaxos.Canvass{}, "4001010101"},
	{multipaxos.Support{}, "41010101"},
	{multipaxos.Prepare{}, "420101010101"},
	{multipaxos.Promise{}, "430101010102010101020101017801010178010101020101017801010178"},
	{multipaxos.Reject{}, "440101"},
	{multipaxos.Accept{}, "4501010101020101017801010178"},
	{multipaxos.Accepted{}, "460101010101"},
	{multipaxos.Heartbeat{}, "4701010101"},
	{multipaxos.HeartbeatResponse{}, "480101010101"},
	{multipaxos.TakeOver{}, "490101"},
	{multipaxos.SnapshotRequest{}, "4a010101010101010e0100000101000004010100000100"},
	{multipaxos.SnapshotResponse{}, "4b010101010101"},
	{multipaxos.ReadRequest{}, "4c01"},
	{multipaxos.ReadResponse{}, "4d0101"},
	{multipaxos.Promised{}, "40010101"},
	{multipaxos.Voted{}, "4101010101020101017801010178"},
	{multipaxos.Compact{}, "4201010101"},
	{multipaxos.Chunk{}, "4301010101"},
	{multipaxos.Install{}, "450101010e0100000101000004010100000100"},
	{multipaxos.Joined{}, "4601"},
	{multipaxos.Dismiss{}, "4e"},
	{multipaxos.Digest{}, "4f0101010178"},
}

func isRecord(v machine.Data) bool {
	switch v.(type) {
	case multipaxos.Promised, multipaxos.Voted, multipaxos.Compact, multipaxos.Chunk, multipaxos.Install, multipaxos.Joined:
		return true
	}
	return false
}

// decode decodes b as what v is, a message or a record.
func decode(v machine.Data, b []byte) (machine.Data, error) {
	if isRecord(v) {
		return multipaxos.Codec{}.DecodeRecord(b)
	}
	return multipaxos.Codec{}.DecodeMessage(b)
}

func TestEncodingsStayAndAreReadAgain(t *testing.T) {
	for _, c := range stored {
		v := filled(reflect.TypeOf(c.value))
		require.Equal(t, c.encoded, fmt.Sprintf("%x", v.Interface().(machine.Data).AppendTo(nil)), "%T", c.value)
		changed(v, func() {
			is := v.Interface().(machine.Data)
			b := is.AppendTo(nil)
			read, err := decode(is, b)
			require.NoError(t, err)
			require.Equal(t, is, read)
			if !isRecord(is) {
				requireDecoders(t, is, b)
			}
			for n := range b {
				_, err := decode(is, b[:n])
				require.ErrorIs(t, err, wire.ErrMalformed)
			}
		})
	}
}

func TestASnapshotOfTheFirstMembersHasNoRoster(t *testing.T) {
	b, record := []byte{0x44, 1, 1, 1}, multipaxos.Install{Snapshot: machine.Blob{Index: 1, Handle: 1, Size: 1}}
	require.Equal(t, b, record.AppendTo(nil))
	require.Equal(t, record, must(decode(record, b)))
	_, err := decode(record, []byte{0x45, 1, 1, 1, 0})
	require.ErrorIs(t, err, wire.ErrMalformed, "a second encoding")
}

// roster returns the entry of a roster of voters that have founded the cluster.
func roster(index, follows uint64, voters ...machine.NodeID) multipaxos.Entry {
	r := multipaxos.Roster{Index: index, Follows: follows, Members: replog.Voters(voters...)}
	for _, id := range voters {
		r.Seats = append(r.Seats, multipaxos.Seat{ID: id})
	}
	return r.Entry()
}

// requireDecoders checks that a Decoder that has decoded another message decodes b
// as m.
func requireDecoders(t *testing.T, m machine.Data, b []byte) {
	t.Helper()
	var d multipaxos.Decoder
	for _, decode := range []func([]byte) (machine.Message, error){d.DecodeMessage, d.DecodeInPlace} {
		for _, other := range []machine.Data{multipaxos.Accept{Votes: votes(ballot(9, 9), 9, "other")}, multipaxos.Accepted{Last: 9}} {
			_, err := decode(other.AppendTo(nil))
			require.NoError(t, err)
		}
		read, err := decode(b)
		require.NoError(t, err)
		require.Equal(t, m.AppendTo(nil), read.AppendTo(nil))
		require.Equal(t, m.String(), read.String())
	}
}

// TestDifferentValuesDiffer: if any part of a value changes, its encoding and its
// string change, and neither encoding is a prefix of the other.
func TestDifferentValuesDiffer(t *testing.T) {
	all := []machine.Data{
		multipaxos.Propose{}, multipaxos.ProposeAll{}, multipaxos.TakeSnapshot{}, multipaxos.TransferLeadership{}, multipaxos.Change{},
		multipaxos.ReadAt{}, multipaxos.SnapshotTaken{}, multipaxos.ApplyEntries{}, multipaxos.RestoreSnapshot{},
	}
	for _, c := range stored {
		all = append(all, c.value)
	}
	for _, of := range all {
		v := filled(reflect.TypeOf(of))
		texts, encodings := map[string]bool{}, []string{}
		add := func() {
			d := v.Interface().(machine.Data)
			b := string(d.AppendTo([]byte("before")))
			for _, other := range encodings {
				require.False(t, strings.HasPrefix(b, other) || strings.HasPrefix(other, b), "%T: %v", of, d)
			}
			require.True(t, strings.HasPrefix(b, "before"))
			require.False(t, texts[d.String()], "%T: %v", of, d)
			encodings, texts[d.String()] = append(encodings, b), true
		}
		add()
		changed(v, add)
	}
}

func TestDecodersSayWhatIsWrong(t *testing.T) {
	for want, b := range map[string][]byte{
		"the kind of message is missing":                         {},
		"3 is not a Multi-Paxos message type; it belongs to":     {3, 1},
		"99 is not a known message type":                         {99},
		"the round of a ballot is cut off":                       {0x41},
		"a node is 4294967296, expected at most":                 {0x41, 1, 0x80, 0x80, 0x80, 0x80, 0x10},
		"whether it asks what is accepted is 2, expected 0 or 1": {0x47, 1, 1, 1, 2},
		"the number of ballots is 2, but 4 bytes follow":         {0x43, 1, 1, 0, 0, 2, 1, 1, 1, 0},
		"the number of entries is 2, but 3 bytes follow":         {0x45, 1, 1, 1, 1, 2, 1, 1, 0},
		"roster: ":                           {0x45, 1, 1, 1, 1, 1, 0, 0, 1, 'x'},
		"a slot is not in its shortest form": {0x46, 1, 1, 0x81, 0},
		"multipaxos: message: malformed encoding, before byte 3 ": {0x44, 1, 1, 0},
	} {
		_, err := multipaxos.Codec{}.DecodeMessage(b)
		require.ErrorIs(t, err, wire.ErrMalformed)
		require.ErrorContains(t, err, want)
	}
	for want, b := range map[string][]byte{
		"the kind of record is missing":                     {},
		"2 is not a Multi-Paxos record type; it belongs to": {2, 1},
		"99 is not a known record type":                     {99},
		"the handle of the snapshot is cut off":             {0x44, 1, 1},
	} {
		_, err := multipaxos.Codec{}.DecodeRecord(b)
		require.ErrorIs(t, err, wire.ErrMalformed)
		require.ErrorContains(t, err, want)
	}
}

// TestRaftAndMultiPaxosRefuseEachOther: the folder or the nodes of a cluster that
// runs on the other log are met by mistake only.
func TestRaftAndMultiPaxosRefuseEachOther(t *testing.T) {
	for _, c := range stored {
		b := c.value.AppendTo(nil)
		_, err := raft.Codec{}.DecodeMessage(b)
		require.ErrorContains(t, err, "is not a Raft message type")
		_, err = raft.Codec{}.DecodeRecord(b)
		require.ErrorContains(t, err, "is not a Raft record type")
	}
	for _, m := range []machine.Data{
		raft.VoteRequest{}, raft.VoteRequest{Transfer: true}, raft.VoteResponse{}, raft.AppendRequest{}, raft.AppendResponse{}, raft.SnapshotRequest{},
		raft.SnapshotResponse{}, raft.ReadRequest{}, raft.ReadResponse{}, raft.Heartbeat{}, raft.HeartbeatResponse{}, raft.TimeoutNow{},
	} {
		_, err := multipaxos.Codec{}.DecodeMessage(m.AppendTo(nil))
		require.ErrorContains(t, err, "it belongs to another protocol, such as Raft")
	}
	for _, r := range []machine.Data{raft.HardState{}, raft.Append{}, raft.Compact{}, raft.Chunk{}, raft.Install{}} {
		_, err := multipaxos.Codec{}.DecodeRecord(r.AppendTo(nil))
		require.ErrorContains(t, err, "it belongs to another protocol, such as Raft")
	}
}

// TestDecodersTakeLittleMemory: whatever the input is, a decoder allocates at most
// a small multiple of its size.
func TestDecodersTakeLittleMemory(t *testing.T) {
	votes := multipaxos.Votes{Entries: make([]multipaxos.Entry, 1<<15)}
	entries := multipaxos.Accept{Votes: votes}.AppendTo(nil)
	ballots := multipaxos.Promise{Votes: make([]multipaxos.Votes, 1<<15)}.AppendTo(nil)
	broken := slices.Concat(entries[:len(entries)-1], []byte{9})
	for name, b := range map[string][]byte{"entries": entries, "ballots": ballots, "the last entry is broken": broken} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, _ = multipaxos.Codec{}.DecodeMessage(b)
		runtime.ReadMemStats(&after)
		require.LessOrEqual(t, after.TotalAlloc-before.TotalAlloc, uint64(16*len(b)+1000), name)
	}
}

// Package replicated relies on this: it passes long entries on without a copy.
func TestLongEntriesShareNoMemory(t *testing.T) {
	const entries = 64
	m := multipaxos.Accept{Votes: multipaxos.Votes{Ballot: paxos.Ballot{Round: 7, Proposer: 1}, First: 1}}
	for range entries {
		m.Entries = append(m.Entries, multipaxos.Entry{Ballot: m.Ballot, Data: strings.Repeat("a", 128)})
	}
	b := m.AppendTo(nil)
	require.GreaterOrEqual(t, testing.AllocsPerRun(10, func() { sink, _ = multipaxos.Codec{}.DecodeMessage(b) }), float64(entries))
}

// TestAcceptsCostFewAllocations: encoding allocates nothing, and decoding once
// each for the entries, for their data and for the message.
func TestAcceptsCostFewAllocations(t *testing.T) {
	m := multipaxos.Accept{Votes: multipaxos.Votes{Ballot: paxos.Ballot{Round: 7, Proposer: 1}, First: 1_000_000}, Chosen: 999_990}
	for range 64 {
		m.Entries = append(m.Entries, multipaxos.Entry{Ballot: m.Ballot, Data: strings.Repeat("a", 16)})
	}
	b := m.AppendTo(nil)
	buffer := make([]byte, 0, len(b))
	require.Zero(t, testing.AllocsPerRun(100, func() { buffer = m.AppendTo(buffer[:0]) }))
	require.LessOrEqual(t, testing.AllocsPerRun(100, func() { sink, _ = multipaxos.Codec{}.DecodeMessage(b) }), 3.0)
}

var sink machine.Message

func TestANodeKeepsNoMemoryOfADecoder(t *testing.T) {
	var d multipaxos.Decoder
	accept := func(data string) machine.Message {
		return must(d.DecodeMessage(multipaxos.Accept{Votes: votes(ballot(1, 2), 1, data), Chosen: 1}.AppendTo(nil)))
	}
	n := start(three, 1, three.Empty(1))
	out := n.hear(2, accept("x"))
	before := fmt.Sprint(out, n.Votes())
	accept("y")
	require.Equal(t, before, fmt.Sprint(out, n.Votes()))
}
