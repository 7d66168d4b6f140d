package integration

import "go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

// eqErrGRPC takes the place of a function in a test file that is not selected.
func eqErrGRPC(got, want error) bool {
	return got != nil && rpctypes.ErrorDesc(got) == rpctypes.ErrorDesc(want)
}
