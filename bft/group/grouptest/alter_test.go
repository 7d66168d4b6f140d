//go:build extended

package grouptest

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/internal/format"
)

// leaves adds the innermost fields of v, and the lengths of its slices, by their paths.
func leaves(all map[string]any, path string, v reflect.Value) map[string]any {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			leaves(all, path+"."+v.Type().Field(i).Name, v.Field(i))
		}
	case reflect.Slice:
		all[path] = v.Len()
		for i := range v.Len() {
			leaves(all, fmt.Sprint(path, i), v.Index(i))
		}
	default:
		all[path] = v.Interface()
	}
	return all
}

func TestEveryFieldIsAltered(t *testing.T) {
	fields := func(m any) map[string]any { return leaves(map[string]any{}, "", reflect.ValueOf(m)) }
	block, signatures := bft.Block{Commands: []string{"a", "b"}}, []bft.Signature{{Signer: 1}, {Signer: 2}}
	for _, message := range []any{
		bft.Vote{}, bft.Certificate{Signatures: signatures}, bft.Proposal{Block: block}, block, bft.Fetch{}, bft.Status{},
		format.Message{Certificate: format.Certificate{Signatures: signatures}},
		format.Response{Results: []format.Result{{}}}, format.Batch{Ops: []format.Op{{}}},
	} {
		a := newAlterer(rand.New(rand.NewPCG(1, 1)))
		before, untouched := fields(message), fields(message)
		for range 300 {
			for path, value := range fields(alter(a, message)) {
				if value != before[path] {
					delete(untouched, path)
				}
			}
		}
		require.Empty(t, untouched, "%T", message)
		require.Equal(t, before, fields(message), "the original %T has changed", message)
	}
}
