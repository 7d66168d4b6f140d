package symbolic

import (
	"bufio"
	"crypto/sha256"
	"errors"
	"io"
	"os"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// Cache remembers from which facts each goal has followed, to save time while a
// proof is being written. A goal is not sent to the solver again as long as all
// of these facts are there. A nil Cache remembers nothing.
type Cache struct {
	file *os.File
	// lists has the last fact of each list of facts, and the list before it.
	lists map[term.Digest][2]term.Digest
	goals map[term.Digest][]term.Digest
	err   error
}

// cacheEntry is a record of the file: a kind, and two digests.
type cacheEntry [1 + 2*len(term.Digest{})]byte

// The kinds of entries.
const (
	listEntry = 'l' // a fact, and the list before it
	goalEntry = 'g' // a goal, and a list
)

// OpenCache opens or creates the file of a cache. Several processes may share it.
func OpenCache(name string) (*Cache, error) {
	file, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	c := &Cache{file: file, lists: map[term.Digest][2]term.Digest{}, goals: map[term.Digest][]term.Digest{}}
	for in := bufio.NewReader(file); ; {
		var e cacheEntry
		switch _, err := io.ReadFull(in, e[:]); {
		case errors.Is(err, io.EOF):
			return c, nil
		case err != nil || e[0] != listEntry && e[0] != goalEntry:
			return nil, errors.Join(errors.New(name+" is not a cache of the verifier: remove it, or name another file"), file.Close())
		}
		c.index(e[0], term.Digest(e[1:]), term.Digest(e[1+len(term.Digest{}):]))
	}
}

// Close closes the file, and reports whether all writes have succeeded.
func (c *Cache) Close() error { return errors.Join(c.err, c.file.Close()) }

func (c *Cache) index(kind byte, formula, list term.Digest) {
	if kind == listEntry {
		c.lists[extended(list, formula)] = [2]term.Digest{formula, list}
	} else {
		c.goals[formula] = append(c.goals[formula], list)
	}
}

func (c *Cache) add(kind byte, formula, list term.Digest) {
	c.index(kind, formula, list)
	if _, err := c.file.Write(slices.Concat([]byte{kind}, formula[:], list[:])); err != nil {
		c.err = err
	}
}

func extended(list, fact term.Digest) term.Digest {
	sum := sha256.Sum256(append(list[:], fact[:]...))
	return term.Digest(sum[:])
}

// recall is the view of a cache from the facts of one case.
type recall struct {
	cache *Cache
	list  term.Digest
	facts map[term.Digest]bool
	// covered has the lists of which all facts are known.
	covered map[term.Digest]bool
}

func (c *Cache) recall() *recall {
	return &recall{cache: c, facts: map[term.Digest]bool{}, covered: map[term.Digest]bool{{}: true}}
}

func (r *recall) learn(fact *term.Term) {
	if r.cache == nil {
		return
	}
	next := extended(r.list, fact.Digest())
	if _, known := r.cache.lists[next]; !known {
		r.cache.add(listEntry, fact.Digest(), r.list)
	}
	r.list, r.facts[fact.Digest()], r.covered[next] = next, true, true
}

// has reports whether a goal was noted with some of the present facts.
func (r *recall) has(goal *term.Term) bool {
	return r.cache != nil && slices.ContainsFunc(r.cache.goals[goal.Digest()], r.covers)
}

func (r *recall) covers(list term.Digest) bool {
	if last, known := r.cache.lists[list]; !r.covered[list] && known && r.facts[last[0]] && r.covers(last[1]) {
		r.covered[list] = true
	}
	return r.covered[list]
}

func (r *recall) note(goal *term.Term) {
	if r.cache != nil {
		r.cache.add(goalEntry, goal.Digest(), r.list)
	}
}

// reachable reports whether a condition was satisfiable with exactly the present
// facts, or else is now, according to ask.
func (r *recall) reachable(condition *term.Term, ask func() bool) bool {
	if r.cache == nil {
		return ask()
	}
	key := extended(condition.Digest(), r.list) // no goal has this digest
	if len(r.cache.goals[key]) > 0 {
		return true
	}
	satisfiable := ask()
	if satisfiable {
		r.cache.add(goalEntry, key, r.list)
	}
	return satisfiable
}
