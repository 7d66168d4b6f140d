package processes

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// checkList reports a violation to c if h is not linearizable, even if ctx has
// ended. If the checker cannot decide, it returns why. It saves h as
// history.edn unless h is linearizable and the run continues.
func checkList(ctx context.Context, c *processtest.Cluster, h *history.History) (undecided string, err error) {
	m, err := model.New("list", model.Options{})
	if err != nil {
		return "", err
	}
	h.Readings = "initial=default" // the list starts empty
	v, err := linearizability.Check(context.WithoutCancel(ctx), m, h, linearizability.Options{Timeout: time.Minute})
	if err != nil || (v.Outcome == engine.Valid || v.Vacuous()) && ctx.Err() == nil { // a short round may complete no call
		return "", err
	}
	switch {
	case v.Outcome == engine.Undecided && !v.Vacuous():
		undecided = v.Why
		c.Keep()
	case v.Outcome == engine.Invalid && v.Explanation != nil:
		c.Violate("the client history is not linearizable: %s", v.Explanation.Sentence)
	case v.Outcome == engine.Invalid:
		c.Violate("the client history is not linearizable")
	}
	_, err = faultrun.SaveHistory(c, "history.edn", h)
	return undecided, err
}
