package kv_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/kv"
)

func TestCommandsAreReadAsTheyWereWritten(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawCommand(t, &reference{tick: 1, revision: 9})
		read, err := kv.DecodeCommand(c.Encode())
		if c.Check() != nil {
			require.Error(t, err)
			return
		}
		require.NoError(t, err)
		require.Equal(t, c.Encode(), read.Encode())
		if txn, is := c.Do.(*kv.Txn); !is {
			require.Equal(t, c, read)
		} else if txn.If != nil {
			require.Equal(t, txn.If, read.Do.(*kv.Txn).If)
		}
	})
}

func TestBadCommandsAreRefused(t *testing.T) {
	then := func(ops ...kv.Op) kv.Command { return kv.Command{Do: &kv.Txn{Then: ops}} }
	with := func(c kv.Condition) kv.Command { return kv.Command{Do: &kv.Txn{If: []kv.Condition{c}}} }
	get := kv.Get(kv.Span{Key: "a"})
	get.Value = "x"
	half := kv.Get(kv.Span{Key: "a"})
	half.Without = 3
	both, neither := kv.Put("a", "x"), kv.Put("a", "")
	both.Keep, neither.Keep = kv.KeepValue, kv.KeepBoth+1
	for _, c := range []struct {
		command kv.Command
		want    string
	}{
		{then(both), "sets fields that do not apply to it"},
		{then(neither), "sets fields that do not apply to it"},
		{kv.Command{}, "Command.Do is nil"},
		{then(kv.Put("", "x")), "operation 1: the key is empty"},
		{then(kv.Put("a", "x"), kv.Get(kv.Span{})), "operation 2: the key is empty"},
		{then(kv.Put("a", "x"), kv.Put("b", "y"), kv.Put("a", "z")), `key "a" is put twice`},
		{then(kv.Delete(kv.Prefix("a")), kv.Put("ab", "y")), `key "ab" is put and deleted`},
		{kv.Command{Do: &kv.Txn{Else: []kv.Op{kv.Put("a", "x"), kv.Delete(kv.Span{Key: "a"})}}}, `key "a" is put and deleted`},
		{then(kv.Op{Span: kv.Span{Key: "a"}}), "the kind is 0, expected 1 to 4"},
		{then(get), "fields that do not apply to it"},
		{then(half), "fields that do not apply to it"},
		{with(kv.Condition{Span: kv.Span{Key: "a"}, Relation: kv.Equal}), "the target is 0, expected 1 to 5"},
		{with(kv.Condition{Span: kv.Span{Key: "a"}, Target: kv.Version}), "the relation is 0, expected 1 to 4"},
		{with(kv.Condition{Span: kv.Span{Key: "a"}, Target: kv.Version, Relation: kv.Equal, Text: "x"}), "must be zero"},
		{with(kv.Missing("")), "condition 1: the key is empty"},
		{then(make([]kv.Op, kv.MaxOps+1)...), "65537 conditions or operations, expected at most 65536"},
		{kv.Command{Do: kv.Grant{0, 1}}, "lease 0 with a TTL of 1 ticks"},
		{kv.Command{Do: kv.Grant{1 << 63, 1}}, "expected an ID from 1 to 9223372036854775807"},
		{kv.Command{Do: kv.Grant{1, kv.MaxTTL + 1}}, "1 to 1073741824 ticks"},
	} {
		require.ErrorContains(t, c.command.Check(), c.want)
		if c.command.Do != nil && !strings.Contains(c.want, "do not apply to it") && !strings.Contains(c.want, "zero") { // those have no encoding
			s := kv.NewState()
			require.Equal(t, kv.Malformed, decoded(t, s.Apply(1, c.command.Encode())).Outcome)
			require.Equal(t, image(t, kv.NewState().Snapshot()), image(t, s.Snapshot()))
		}
	}
	for _, b := range []string{"", "\x09\x00", "\x07\x00\x00", "\x03\x80\x00\x01", "\x01\x00\xff\xff\xff\x0f"} {
		_, err := kv.DecodeCommand(b)
		require.Error(t, err, "%q", b)
		require.Equal(t, kv.Malformed, decoded(t, kv.NewState().Query(b)).Outcome)
	}
}

// TestDamagedSnapshotsAreRefused cuts a snapshot at each byte. Where a changed
// byte is accepted, the snapshot of what was restored has it too.
func TestDamagedSnapshotsAreRefused(t *testing.T) {
	s := kv.NewState()
	s.Apply(0, kv.Command{Do: kv.Grant{7, 3}}.Encode())
	for _, key := range []string{"a", "b", "c", "a", "b"} {
		require.NoError(t, put(s, key, "value"))
	}
	s.Apply(0, kv.Command{Do: kv.Compact{4}}.Encode())
	leased := kv.Put("d", "")
	leased.Lease = 7
	s.Apply(0, kv.Command{Do: &kv.Txn{Then: []kv.Op{leased, kv.Delete(kv.Span{Key: "b"})}}}.Encode())
	good := image(t, s.Snapshot())
	restored := kv.NewState()
	require.NoError(t, restored.Restore(bytes.NewReader(good)))
	require.Equal(t, good, image(t, restored.Snapshot()))
	require.ErrorContains(t, restored.Restore(bytes.NewReader(append(good[:len(good):len(good)], 0))), "trailing data")
	require.ErrorContains(t, restored.Restore(strings.NewReader(strings.Repeat("x", 99))), "expected \"tenet kv, format 1\\n\"")
	refused := 0
	for i := range good {
		require.ErrorContains(t, restored.Restore(bytes.NewReader(good[:i])), "unexpected end of data")
		for _, flip := range []byte{1, 2, 0x80} {
			bad := bytes.Clone(good)
			bad[i] ^= flip
			if one := kv.NewState(); one.Restore(bytes.NewReader(bad)) == nil {
				require.Equal(t, bad, image(t, one.Snapshot()))
			} else {
				refused++
			}
		}
	}
	require.Greater(t, refused, 2*len(good))
	require.Equal(t, good, image(t, restored.Snapshot()), "what was refused has changed nothing")
}
