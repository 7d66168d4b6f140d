package kv_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/kv"
)

type person struct {
	Name   string
	Friend kv.Ref[person]
}

func TestReferencesAreStoredAndFollowed(t *testing.T) {
	store, ctx := alone{kv.NewState()}, t.Context()
	people := kv.In[person](store, "people/")
	ann, bob := people.Ref("ann"), kv.RefTo[person]("people/bob")
	require.NoError(t, ann.Put(ctx, store, person{"Ann", bob}))
	require.NoError(t, bob.Put(ctx, store, person{Name: "Bob"}))
	require.JSONEq(t, `{"Name":"Ann","Friend":"people/bob"}`, store.State.Get(kv.Get(kv.Span{Key: ann.Key()})).Results[0].Pairs[0].Value)

	require.NoError(t, store.run(ctx, func(txn *kv.Txn) error {
		a, err := ann.Get(ctx, txn)
		require.NoError(t, err)
		b, err := a.Friend.Update(ctx, txn, func(b person) (person, error) {
			_, err := b.Friend.Get(ctx, txn)
			require.ErrorIs(t, err, kv.ErrNoRef)
			return person{b.Name, ann}, nil
		})
		require.Equal(t, person{"Bob", ann}, b)
		return err
	}))
	b, err := people.Get(ctx, "bob")
	require.NoError(t, err)
	require.Equal(t, ann, b.Value.Friend)

	require.NoError(t, ann.Delete(ctx, store))
	_, err = b.Value.Friend.Get(ctx, store)
	require.ErrorIs(t, err, kv.ErrNotFound)
}

func TestAnyKeySurvivesInAReference(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ref := kv.RefTo[int](string(rapid.SliceOf(rapid.Byte()).Draw(t, "key")))
		text, err := json.Marshal(map[kv.Ref[int]]kv.Ref[int]{ref: ref})
		require.NoError(t, err)
		var back map[kv.Ref[int]]kv.Ref[int]
		require.NoError(t, json.Unmarshal(text, &back))
		require.Equal(t, map[kv.Ref[int]]kv.Ref[int]{ref: ref}, back)
	})
	require.ErrorContains(t, new(kv.Ref[int]).UnmarshalText([]byte(`a\`)), `the reference "a\\"`)
}

// A stored reference has only a key, so it would lead to another value.
func TestReferencesToOtherKindsOfKeysAreRefused(t *testing.T) {
	store := newMixed()
	for _, ref := range []kv.Ref[int]{kv.In[int](store, "", kv.Eventual).Ref("a"), kv.InWith(store, "", kv.Codec[int](decimal{})).Ref("a")} {
		require.ErrorContains(t, ref.Put(t.Context(), store, 1), "expected strong and JSON")
		_, err := json.Marshal(ref)
		require.ErrorIs(t, err, kv.ErrNoRef)
	}
}
