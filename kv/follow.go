package kv

import (
	"context"
	"fmt"
	"iter"
)

// Follower is a [Store] that implements [Follow] itself, because its keys do
// not share one sequence of revisions.
type Follower interface {
	// Follow is the same as the function [Follow].
	Follow(ctx context.Context, s Span) iter.Seq2[Change, error]
}

// Follow yields the content of a span of Strong keys, and then all later
// changes, with no gap or overlap. The first element holds the existing pairs
// in key order, and may have none. The others are those of [Store.Watch]. The
// sequence ends with an error; after ErrCompacted, call Follow again.
func Follow(ctx context.Context, source Source, span Span) iter.Seq2[Change, error] {
	if mixed, ok := source.(Mixed); ok {
		source = mixed.Strong()
	}
	if f, ok := source.(Follower); ok {
		return f.Follow(ctx, span)
	}
	store, ok := source.(Store)
	if !ok {
		return failing(fmt.Errorf("kv: follow: the source is a %T, expected a Store or a Mixed", source))
	}
	return func(yield func(Change, error) bool) {
		a, err := store.Get(ctx, Get(span), 0)
		if err != nil {
			yield(Change{}, err)
		} else if yield(Change{Revision: a.Revision, Pairs: a.Results[0].Pairs}, nil) {
			store.Watch(ctx, span, a.Revision+1)(yield)
		}
	}
}
