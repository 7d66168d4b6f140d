package engine

import (
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/linearizability/internal/display"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Describe names operation i in a sentence: what it did and its client, in the
// words of the input, and its line there if that is known.
func (p *Problem) Describe(i int32) string {
	op := p.Operation(i)
	who := op.Who()
	text := model.DescribeAs(p.Model, *p.Action(i), op)
	text = Shorten(strings.TrimSuffix(text, " by "+who)) // as locks say it
	if op.CallLine > 0 {
		return fmt.Sprintf("%s (%s, line %d)", text, who, op.CallLine)
	}
	return fmt.Sprintf("%s (%s)", text, who)
}

// Shorten keeps sentences about long values readable: of more than 80 bytes it
// keeps the two ends.
func Shorten(s string) string { return display.Shorten(s) }
