package store

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

// checkReads queries a state. Most states with locks last for one round trip, in
// which no client happens to read.
func (a *audit) checkReads(sh *audited, s *shard.State) error {
	period := 1 + len(sh.writes)/128
	if sh.Phase == shard.Serving && len(sh.Branches) == 0 {
		period *= 4
	}
	if len(sh.writes) == 0 || a.Rand().IntN(period) > 0 {
		return nil
	}
	return cmp.Or(a.checkLook(sh, s), a.checkRecall(sh, s))
}

// drawSpan returns a recently written key, or the range on either side of it.
func (a *audit) drawSpan(sh *audited) kv.Span {
	key := pick(a.Run, sh.writes[max(len(sh.writes)-8, 0):]...).Key
	return pick(a.Run, kv.Span{Key: key}, kv.Span{Key: key}, kv.Span{Key: key, End: sh.span.End}, kv.Span{Key: sh.span.Key, End: key + "\x00"})
}

// checkLook reads the present state with a read set, which may be large.
func (a *audit) checkLook(sh *audited, s *shard.State) error {
	seen := []kv.Span{a.drawSpan(sh)}
	if a.Rand().IntN(16) == 0 {
		for i := range a.Rand().IntN(80) {
			seen = slices.Insert(seen, a.Rand().IntN(i+2), kv.Span{Key: sh.span.Key + "\x01" + strconv.Itoa(i)})
		}
	}
	look := shard.Look{Get: kv.Get(a.drawSpan(sh)), Seen: shard.Seen{Revision: sh.Revision - a.Rand().Uint64N(min(sh.Revision, 3))}}
	for _, span := range seen {
		look.Seen.Spans = look.Seen.Spans.With(span)
	}
	answer, _ := s.Ask(look)
	peek, _ := look.Peek()
	peeked, _ := s.Ask(peek)
	if shortcut, confirmed := look.Confirm(peeked); confirmed && answer.Outcome != shard.Done {
		answer = shortcut
	}
	switch done, locked := answer.Outcome == shard.Done, sh.locks(access{reads: append(seen, look.Get.Span)}); {
	case done && (locked || !sh.serves()), answer.Outcome == shard.Blocked && !locked:
		return fmt.Errorf("a read of %q after %q is %v in a %v shard with the branches %v", look.Get.Span, seen, answer.Outcome, sh.Phase, sh.Branches)
	case done && sh.changedSince(look.Seen.Revision, seen):
		return fmt.Errorf("a read misses that %q have changed since revision %d", seen, look.Seen.Revision)
	}
	return nil
}

// checkRecall reads the snapshot before a recent era, as a view and as a backup would.
func (a *audit) checkRecall(sh *audited, s *shard.State) error {
	span, era := a.drawSpan(sh), sh.Era+1-a.Rand().Uint64N(min(sh.Era+1, 3))
	var err error
	if answer, _ := s.Ask(shard.Recall{Span: span, Era: era}); answer.Outcome == shard.Done {
		err = sh.checkSnapshot(span, era, answer.Keys.Results[0].Pairs)
	}
	if pinned := s.Pin(era); pinned != nil && err == nil {
		err = sh.checkSnapshot(span, era, pinned.Page(span, math.MaxUint64))
	}
	return err
}

func (sh *audited) checkSnapshot(span kv.Span, era uint64, got []kv.Pair) error {
	undecided := slices.ContainsFunc(sh.Branches, func(b shard.Branch) bool { return b.Era < era && overlap(accessOf(b.Part).writes, span) })
	if undecided || era > sh.Era || era <= sh.firstEra || sh.Phase == shard.Filling || sh.Phase == shard.Dropped {
		return fmt.Errorf("it reads %q before era %d, but is %v, with the eras %d to %d and the branches %v", span, era, sh.Phase, sh.firstEra, sh.Era, sh.Branches)
	}
	want := map[string]kv.Pair{}
	for _, w := range sh.writes {
		if w.era < era && span.Contains(w.Key) {
			want[w.Key] = w.Pair
		}
	}
	maps.DeleteFunc(want, func(_ string, p kv.Pair) bool { return p.Version == 0 })
	if len(got) != len(want) || slices.ContainsFunc(got, func(p kv.Pair) bool { return want[p.Key] != p }) {
		return fmt.Errorf("it reads %q before era %d as %v, expected %v", span, era, got, want)
	}
	return nil
}
