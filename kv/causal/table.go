package causal

import (
	"slices"
	"sort"
	"strings"
)

// table has the values of all keys. A key that has none takes no memory.
type table struct {
	rows map[string]*row
	// pages have the rows in the order of their keys. No page is empty. Only a key
	// that comes or goes is looked for in them.
	pages [][]*row
	count int // of the values
}

type row struct {
	key    string
	values []*Update // in the order of Update.Compare; never changed in place
}

// pageRows is how many rows a page has at most.
const pageRows = 512

// tableOf makes a table of values that are in the order of byKey.
func tableOf(values []*Update) (t table) {
	t.rows, t.count = make(map[string]*row, len(values)), len(values)
	var rows []*row
	for _, v := range values {
		if len(rows) == 0 || rows[len(rows)-1].key != v.Key {
			t.rows[v.Key] = &row{key: v.Key}
			rows = append(rows, t.rows[v.Key])
		}
		r := rows[len(rows)-1]
		r.values = append(r.values, v)
	}
	for page := range slices.Chunk(rows, pageRows/2) {
		t.pages = append(t.pages, slices.Clone(page))
	}
	return t
}

// get returns the values of a key.
func (t *table) get(key string) []*Update {
	if r := t.rows[key]; r != nil {
		return r.values
	}
	return nil
}

// apply removes the values that an update replaces, and adds its own.
func (t *table) apply(u *Update) {
	old := t.get(u.Key)
	var values []*Update
	for _, v := range old {
		if !u.Replaces.Has(v.Dot) {
			values = append(values, v)
		}
	}
	if !u.Delete {
		at, _ := slices.BinarySearchFunc(values, u, (*Update).Compare)
		values = slices.Insert(values, at, u)
	}
	t.count += len(values) - len(old)
	switch {
	case len(old) > 0 && len(values) > 0:
		t.rows[u.Key].values = values
	case len(old) > 0:
		t.remove(u.Key)
	case len(values) > 0:
		t.insert(&row{u.Key, values})
	}
}

// find returns where a key is, or would be inserted. There must be a page.
func (t *table) find(key string) (page, at int) {
	page = sort.Search(len(t.pages)-1, func(i int) bool { return t.pages[i+1][0].key > key })
	at, _ = slices.BinarySearchFunc(t.pages[page], key, func(r *row, key string) int { return strings.Compare(r.key, key) })
	return page, at
}

func (t *table) insert(r *row) {
	if len(t.pages) == 0 {
		t.rows, t.pages = map[string]*row{r.key: r}, [][]*row{{r}}
		return
	}
	t.rows[r.key] = r
	page, at := t.find(r.key)
	rows := slices.Insert(t.pages[page], at, r)
	t.pages[page] = rows
	if len(rows) > pageRows {
		t.pages[page] = slices.Clone(rows[:pageRows/2])
		t.pages = slices.Insert(t.pages, page+1, slices.Clone(rows[pageRows/2:]))
	}
}

func (t *table) remove(key string) {
	delete(t.rows, key)
	page, at := t.find(key)
	t.pages[page] = slices.Delete(t.pages[page], at, at+1)
	if len(t.pages[page]) == 0 {
		t.pages = slices.Delete(t.pages, page, page+1)
	}
}

// keys returns the keys that begin with a prefix, in order.
func (t *table) keys(prefix string) (keys []string) {
	if len(t.pages) == 0 {
		return nil
	}
	page, at := t.find(prefix)
	for _, rows := range t.pages[page:] {
		for _, r := range rows[at:] {
			if !strings.HasPrefix(r.key, prefix) {
				return keys
			}
			keys = append(keys, r.key)
		}
		at = 0
	}
	return keys
}

// all returns all values, in the order of byKey.
func (t *table) all() []*Update {
	values := make([]*Update, 0, t.count)
	for _, rows := range t.pages {
		for _, r := range rows {
			values = append(values, r.values...)
		}
	}
	return values
}
