// Package transfer is an example for applications: it moves money from accounts
// in PostgreSQL to accounts in MySQL or MariaDB, atomically.
package transfer

import (
	"context"

	"github.com/tenet-go/tenet/twopc/sqltx"
)

// Schema creates a bank's table, in either kind of database.
const Schema = `CREATE TABLE IF NOT EXISTS accounts (id INT PRIMARY KEY, balance BIGINT NOT NULL CHECK (balance >= 0))`

// Move moves an amount from a customer's checking account to their savings
// account. Both must exist.
func Move(ctx context.Context, m *sqltx.Manager, customer, amount int) error {
	return m.Run(ctx, func(ctx context.Context, tx *sqltx.Tx) error {
		_, err := tx.DB["savings"].ExecContext(ctx, "UPDATE accounts SET balance = balance + ? WHERE id = ?", amount, customer)
		if err != nil {
			return err
		}
		_, err = tx.DB["checking"].ExecContext(ctx, "UPDATE accounts SET balance = balance - $1 WHERE id = $2", amount, customer)
		return err
	})
}
