package kv

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
)

const typedAPI = "the typed API agrees with the store"

// names are the keys that the typed API writes, without the prefix backends.
var names = []string{"0", "1", "2"}

type typedEntry = kv.Entry[balance.Backend]

// entryOf returns a pair or a change as the typed API should.
func entryOf(p kv.Pair) (e typedEntry, valid bool) {
	e = typedEntry{Key: strings.TrimPrefix(p.Key, backends), Revision: p.ModRevision, Deleted: p.Version == 0}
	valid = e.Deleted || json.Unmarshal([]byte(p.Value), &e.Value) == nil
	return e, valid
}

// typedCall is one call of the typed API. It runs in the workload, on a store that
// checks its requests and knows the revisions that they have met.
type typedCall struct {
	*checked
	all   *kv.Map[balance.Backend]
	name  string
	value balance.Backend
	lease uint64
}

func (w *workload) useMap(ctx context.Context, c *service.Client) error {
	t := &typedCall{checked: w.at(c), name: pick(w, names...), value: balance.Backend{Address: w.unique()}, lease: pick(w, 0, w.drawLease())}
	t.all = kv.In[balance.Backend](t.checked, backends).WithLease(t.lease)
	if w.oneIn(12) {
		return w.write(ctx, c, kv.Put(backends+t.name, pick(w, "not JSON", "{}")))
	}
	return pick(w, t.put, t.put, t.replace, t.replace, t.update, t.update, t.delete, t.get, t.list, t.watch, t.writeByRef)(ctx) //nolint:gocritic // a repeated choice is more likely
}

func (t *typedCall) expect(what string, got, want any) {
	if !reflect.DeepEqual(got, want) {
		value, expected := showBoth(got, want)
		t.w.Failf(typedAPI, "at %s, for the key %q: %s is %s, expected %s", t.c.Name, t.name, what, value, expected)
	}
}

func (t *typedCall) old() kv.Pair { return t.before.pair(backends + t.name) }

// checkWritten checks the result of a call that writes t.value.
func (t *typedCall) checkWritten(revision uint64, err error) error {
	if t.w.NotApplied("a typed write", err); err != nil {
		return err
	}
	p := t.after.pair(backends + t.name)
	stored, _ := entryOf(p)
	t.expect("the stored entry", stored, typedEntry{Key: t.name, Value: t.value, Revision: revision})
	t.expect("the lease", p.Lease, t.lease)
	return nil
}

func (t *typedCall) put(ctx context.Context) error {
	return t.checkWritten(t.all.Put(ctx, t.name, t.value))
}

func (t *typedCall) replace(ctx context.Context) (err error) {
	expected := pick(t.w, t.w.now().latest(), pick(t.w, t.w.revisions...)).pair(backends + t.name).ModRevision
	if expected == 0 {
		err = t.checkWritten(t.all.Create(ctx, t.name, t.value))
	} else {
		err = t.checkWritten(t.all.Replace(ctx, t.name, t.value, expected))
	}
	if unserved(err) == nil {
		t.expect("ErrChanged", errors.Is(err, kv.ErrChanged), t.old().ModRevision != expected)
	}
	return err
}

func (t *typedCall) update(ctx context.Context) error {
	var seen balance.Backend
	e, err := t.all.Update(ctx, t.name, func(old balance.Backend) (balance.Backend, error) {
		seen = old
		return t.value, nil
	})
	if t.expect("ErrChanged from Update", errors.Is(err, kv.ErrChanged), false); err != nil {
		return err
	}
	replaced, _ := entryOf(t.old())
	t.expect("the value that Update has seen", seen, replaced.Value)
	t.expect("the result of Update", e, typedEntry{Key: t.name, Value: t.value, Revision: t.after.number})
	if t.lease == 0 {
		t.lease = t.old().Lease // which Update keeps
	}
	return t.checkWritten(e.Revision, nil)
}

func (t *typedCall) delete(ctx context.Context) error {
	revision, err := t.all.Delete(ctx, t.name)
	if t.w.NotApplied("Delete", err); unserved(err) != nil {
		return err
	}
	t.expect("ErrNotFound from Delete", errors.Is(err, kv.ErrNotFound), t.old().Version == 0)
	if err == nil {
		t.expect("the change by Delete", within(everything, t.after.changes), []kv.Pair{{Key: backends + t.name, ModRevision: revision}})
	}
	return nil
}

// ref returns a reference to the key that has been through its text form.
func (t *typedCall) ref() (r kv.Ref[balance.Backend]) {
	text, err := t.all.Ref(t.name).MarshalText()
	t.expect("the error of a reference's text form", errors.Join(err, r.UnmarshalText(text)), nil)
	t.expect("the key of the reference", r.Key(), backends+t.name)
	t.expect("its string", r.String(), r.Key())
	return r
}

func (t *typedCall) writeByRef(ctx context.Context) (err error) {
	var result balance.Backend
	switch t.w.Rand().IntN(3) {
	case 0:
		result, err = t.value, t.ref().Put(ctx, t.checked, t.value)
	case 1:
		result, err = t.ref().Update(ctx, t.checked, func(balance.Backend) (balance.Backend, error) { return t.value, nil })
	default:
		t.value, err = balance.Backend{}, t.ref().Delete(ctx, t.checked)
	}
	if err == nil {
		stored, _ := entryOf(t.after.pair(backends + t.name))
		t.expect("the value after a write by reference", stored.Value, t.value)
		t.expect("the result of that write", result, t.value)
	}
	return err
}

func (t *typedCall) get(ctx context.Context) (err error) {
	var got typedEntry
	var age time.Duration
	byRef := t.w.oneIn(3)
	switch {
	case byRef:
		got.Value, err = t.ref().Get(ctx, t.checked)
	case t.w.oneIn(2):
		got, err = t.all.Get(ctx, t.name)
	default:
		age = readAge
		got, err = t.all.GetWithin(ctx, t.name, age)
	}
	if t.before == nil {
		t.expect("success without a response", err == nil, false)
		return err
	}
	want, valid := entryOf(t.old())
	t.expect("the age of the read", t.age, age)
	t.expect("ErrNotFound from Get", errors.Is(err, kv.ErrNotFound), want.Deleted)
	t.expect("the success of Get", err == nil, valid && !want.Deleted)
	if t.expect("the value", got.Value, want.Value); err == nil && !byRef {
		t.expect("the entry", got, want)
	}
	return nil
}

func (t *typedCall) list(ctx context.Context) error {
	got, revision, err := t.all.All(ctx)
	if t.before == nil {
		t.expect("success without a response", err == nil, false)
		return err
	}
	want, allValid := []typedEntry{}, true
	for _, p := range within(kv.Prefix(backends), t.before.pairs) {
		e, valid := entryOf(p)
		want, allValid = append(want, e), allValid && valid
	}
	if t.expect("the success of All", err == nil, allValid); err == nil {
		t.expect("the age of the read", t.age, time.Duration(0))
		t.expect("the revision of All", revision, t.before.number)
		t.expect("the result of All", got, want)
	}
	return nil
}

// watch reads the changes that the store still has. It begins with a read, since a
// watch alone succeeds at a node that cannot serve.
func (t *typedCall) watch(ctx context.Context) error {
	if err := t.list(ctx); err != nil {
		return err
	}
	m := &t.w.log[t.w.floor()].model
	changes := within(kv.Prefix(backends), m.changes())
	changes = slices.DeleteFunc(changes, func(p kv.Pair) bool { return p.ModRevision > t.before.number })
	if len(changes) == 0 {
		return nil
	}
	for got, err := range t.all.Watch(ctx, m.history[0].number) {
		if _, invalid := errors.AsType[*json.SyntaxError](err); err != nil && !invalid {
			return err
		}
		want, valid := entryOf(changes[0])
		t.expect("the entry from Watch", got, want)
		t.expect("its validity", err == nil, valid)
		if changes = changes[1:]; len(changes) == 0 {
			return nil
		}
	}
	t.w.Failf(typedAPI, "a watch at %s ends without an error", t.c.Name)
	return nil
}
