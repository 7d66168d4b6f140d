package packed

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/kvindex"
)

// keys are often prefixes of each other, and some are larger than a page.
var keys = rapid.Custom(func(t *rapid.T) string {
	parts := rapid.SampledFrom([]string{"\x00", "a", "b", "c", "\xff", "registry/", strings.Repeat("a", maxPage)})
	return strings.Join(rapid.SliceOfN(parts, 0, 4).Draw(t, "parts"), "")
})

var revisions = rapid.Uint64Range(0, 300)

var entries = rapid.Custom(func(t *rapid.T) Entry {
	first := revisions.Draw(t, "first")
	return Entry{
		Key:     keys.Draw(t, "key"),
		First:   first,
		Last:    first + revisions.Draw(t, "age"),
		Deleted: rapid.Bool().Draw(t, "deleted"),
		Data:    strings.Repeat("d", rapid.IntRange(0, 300).Draw(t, "size")),
	}
})

var ranges = rapid.Custom(func(t *rapid.T) kvindex.Range {
	return kvindex.Span(keys.Draw(t, "key"), keys.Draw(t, "end"))
})

// model is the specification of an Index.
type model map[string]Entry

func (m model) all(r kvindex.Range, f kvindex.Filter) (selected []Entry) {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		k := kvindex.Key{Text: key}
		if !less(k, r.From) && less(k, r.To) && f(m[key].summary()) {
			selected = append(selected, m[key])
		}
	}
	return selected
}

// compare checks the pages of an index, and its reads against a model.
func compare(t *rapid.T, x *Index, m model) {
	for p := range x.pages.All(kvindex.Everything, kvindex.Any) {
		require.Equal(t, summarize(p.records), p.summary)
		_, others := cutRecord(p.records)
		require.True(t, len(p.records) <= maxPage || others == "", "only a single record may exceed a page")
	}
	require.Equal(t, m.all(kvindex.Everything, kvindex.Any), slices.Collect(x.All(kvindex.Everything, kvindex.Any)))

	key := keys.Draw(t, "key")
	want, exists := m[key]
	got, found := x.Get(key)
	require.Equal(t, exists, found)
	require.Equal(t, want, got)

	r := ranges.Draw(t, "range")
	revision := revisions.Draw(t, "revision")
	for _, f := range []kvindex.Filter{kvindex.Any, kvindex.LiveAt(revision), kvindex.DueBefore(revision)} {
		require.Equal(t, m.all(r, f), slices.Collect(x.All(r, f)))
	}
	count := x.Count(r, revision, func(e Entry) bool {
		require.Equal(t, m[e.Key], e)
		require.Greater(t, e.Last, revision)
		return true
	})
	require.Len(t, m.all(r, kvindex.LiveAt(revision)), int(count))
}

func TestIndexIsASortedMap(t *testing.T) {
	mostPages := 0
	rapid.Check(t, func(t *rapid.T) {
		m := model{}
		for _, e := range rapid.SliceOfN(entries, rapid.SampledFrom([]int{0, 200}).Draw(t, "least"), 300).Draw(t, "loaded") {
			m[e.Key] = e
		}
		var x Index
		x.Load(slices.Values(m.all(kvindex.Everything, kvindex.Any)))
		frozen := x.Freeze()
		then := maps.Clone(m)
		t.Repeat(map[string]func(*rapid.T){
			"set": func(t *rapid.T) {
				for _, e := range rapid.SliceOf(entries).Draw(t, "entries") {
					x.Set(e)
					m[e.Key] = e
				}
			},
			"delete a key": func(t *rapid.T) {
				key := keys.Draw(t, "key")
				x.Delete(key)
				delete(m, key)
			},
			"delete some of a range": func(t *rapid.T) {
				for _, e := range m.all(ranges.Draw(t, "range"), kvindex.DueBefore(revisions.Draw(t, "revision"))) {
					x.Delete(e.Key)
					delete(m, e.Key)
				}
			},
			"replace at a cursor": func(t *rapid.T) {
				r := ranges.Draw(t, "range")
				want := m.all(r, kvindex.Any)
				var got []Entry
				for e := range x.All(r, kvindex.Any) {
					got = append(got, e)
					e.Data += "grows until its page is split"
					x.Set(e)
					m[e.Key] = e
				}
				require.Equal(t, want, got)
			},
			"freeze": func(t *rapid.T) {
				compare(t, &frozen, then)
				frozen = x.Freeze()
				then = maps.Clone(m)
			},
			"": func(t *rapid.T) {
				compare(t, &x, m)
				mostPages = max(mostPages, x.pages.Len())
			},
		})
	})
	require.Greater(t, mostPages, 32, "the tree has had more than one level")
}

func TestDeletionsJoinSmallPages(t *testing.T) {
	const count, keepEvery = 10_000, 50
	var x Index
	for i := range count {
		x.Set(Entry{Key: fmt.Sprintf("%05d", i), Data: "ten bytes."})
	}
	full := x.pages.Len()
	for i := range count {
		if i%keepEvery != 0 {
			x.Delete(fmt.Sprintf("%05d", i))
		}
	}
	require.Less(t, x.pages.Len(), full/10)
	for i := 0; i < count; i += keepEvery {
		x.Delete(fmt.Sprintf("%05d", i))
	}
	require.Zero(t, x.pages.Len())
}

func TestKeysBeforeALongKeySharePages(t *testing.T) {
	const count = 2000
	for _, length := range []int{maxPage - 50, 100 * maxPage} {
		var x Index
		x.Set(Entry{Key: strings.Repeat("z", length)})
		for i := range count {
			x.Set(Entry{Key: fmt.Sprintf("%05d", i), Data: "ten bytes."})
		}
		require.Less(t, x.pages.Len(), count/10, "before a key of %d bytes", length)
	}
}
