package evidence

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
)

// planted shows that properties can fail: each planted bug must be found by its
// own property.
func (c *climb) planted(ctx context.Context) {
	if !c.wants(checkPlanted) {
		return
	}
	if len(c.Planted) == 0 {
		c.missing(6)
		return
	}
	if c.skipped(ctx, 6, rungNames[6]) {
		return
	}
	begin := time.Now()
	r := Rung{Rung: 6, Name: rungNames[6], Outcome: Holds}
	properties := map[string]bool{}
	var missed []string
	for i := range c.Planted {
		b := &c.Planted[i]
		c.Say("injected bugs: %d of %d", i, len(c.Planted))
		v, err := b.Find(ctx)
		switch {
		case ctx.Err() != nil:
			r.Outcome, r.Result = Undecided, "interrupted"
		case err != nil:
			r.Outcome, r.Result = Undecided, fmt.Sprintf("%s: %v", b.Name, err)
		case v == nil:
			missed = append(missed, b.Name)
		default:
			properties[b.Property] = true
			continue
		}
		if r.Outcome != Holds {
			c.add(begin, r)
			return
		}
	}
	r.Result = fmt.Sprintf("%d injected bugs, each found by the expected property; this shows that %d properties can fail", len(c.Planted), len(properties))
	if len(missed) > 0 {
		r.Outcome, r.Result = Violated, "injected bugs not found: "+strings.Join(missed, ", ")
	}
	r.Figures = Figures{"bugs": len(c.Planted), "properties": len(properties), "missed": missed}
	c.add(begin, r)
}

// Find searches all schedules for a violation of b.Property. It returns nil if
// there is none.
func (b *Planted) Find(ctx context.Context) (*explore.Violation, error) {
	system, err := b.System(true)
	if err != nil {
		return nil, err
	}
	if len(system.Properties) == 0 {
		return nil, fmt.Errorf("the system has no property %q", b.Property)
	}
	result, err := exhaustive.Check(ctx, system, exhaustive.Options{})
	if err != nil {
		return nil, err
	}
	if v := result.Violation; v != nil && v.Property != b.Property {
		return nil, fmt.Errorf("it violates %q, expected %q", v.Property, b.Property)
	}
	return result.Violation, nil
}
