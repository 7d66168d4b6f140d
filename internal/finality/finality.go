// Package finality lets a typed client find out whether its cluster's upgrade of Tenet is
// final, so that it may write forms that release 7 cannot read.
package finality

import (
	"context"
	"errors"

	"github.com/tenet-go/tenet/internal/private"
)

// ErrNotFinal is tenet.ErrNotFinal.
var ErrNotFinal = errors.New("release 7 could not read the value, which has invalid UTF-8, NaN, a large integer in an interface, " +
	`a time beyond those of JSON or a big.Int in a map: once all nodes are upgraded, run "tenet node finalize"`)

// Due is what a node reports until its upgrade is final.
const Due = `the upgrade of Tenet is not final: once all nodes are upgraded and you need no rollback, run "tenet node finalize"; ` +
	"until then, values that release 7 cannot read are refused, times in commands and states may depend on the machine's zone, " +
	"and Tenet's stores activate no new version"

// Checker is a node or a client.
type Checker interface {
	// RequireFinal returns ErrNotFinal unless the upgrade is final. Any other error means
	// that the cluster could not be asked.
	RequireFinal(context.Context, private.Key) error
}

// Require is Checker.RequireFinal. It returns nil for a client that cannot tell, such as one
// that speaks etcd's protocol. That is safe: release 7 fails on a new form, and cannot misread it.
func Require(ctx context.Context, client any) error {
	if checker, ok := client.(Checker); ok {
		return checker.RequireFinal(ctx, private.Key{})
	}
	return nil
}
