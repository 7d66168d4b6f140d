//go:build linux

package transfer

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sqlserver"
)

// A standby with a lower max_prepared_transactions than its primary pauses its
// replay, and shuts down when it is promoted.
func TestTheAdviceToEnablePreparedTransactionsBeginsWithTheStandbys(t *testing.T) {
	needServers(t)
	unprepared := own(t)(sqlserver.Postgres("pgx"))
	b := newBankAt(t, direct(unprepared), direct(mariadb))
	require.ErrorContains(t, b.refusal(b.pools(nil)), "restart PostgreSQL, on the standbys first")
}
