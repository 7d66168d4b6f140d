// Package ledger is an example for applications that keep their state on disk:
// accounts and a journal in bbolt, replicated with package replicated.
//
// ledger.go has the commands, store.go implements [rsm.Persistent], and http.go
// is the API. [README.md] shows how to run three nodes.
//
// [README.md]: https://github.com/tenet-go/tenet/blob/main/examples/ledger/README.md
package ledger

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"

	bolt "go.etcd.io/bbolt"

	"github.com/tenet-go/tenet/rsm"
)

// The buckets of the database.
var (
	accounts = []byte("accounts") // name -> balance
	journal  = []byte("journal")  // log index -> command
	records  = []byte("records")  // the replica's rsm.Records
)

const (
	// maxAmount limits amounts and balances, so that no product overflows.
	maxAmount = 1e15
	maxName   = 64
	// rejected begins the result of a command that changed nothing.
	rejected = "rejected: "
	// interestVersion is the version that added the command "interest".
	interestVersion = 2
)

// ApplicationName implements rsm.Named.
func (*Ledger) ApplicationName() string { return "ledger" }

// ApplicationVersion implements rsm.Versioned.
func (*Ledger) ApplicationVersion() uint64 { return interestVersion }

// ApplyBatch applies commands in the open transaction. The result of each is
// the balance of its first account, or the reason why it was rejected.
//
//	deposit ACCOUNT AMOUNT
//	transfer FROM TO AMOUNT
//	interest ACCOUNT PERCENT
func (l *Ledger) ApplyBatch(batch []rsm.Call) error {
	tx, err := l.begin()
	if err != nil {
		return err
	}
	balances, entries := tx.Bucket(accounts), tx.Bucket(journal)
	entries.FillPercent = 1 // keys only grow
	for i, call := range batch {
		// Every replica rejects the same commands, so that is a result. Only
		// this replica has a database error, so that stops the node.
		changes, err := plan(balances, strings.Fields(call.Command))
		if err != nil {
			batch[i].Result = rejected + err.Error()
			continue
		}
		for _, c := range changes {
			if err := balances.Put([]byte(c.account), encode(c.balance)); err != nil {
				return err
			}
		}
		if err := entries.Put(encode(call.Index), []byte(call.Command)); err != nil {
			return err
		}
		batch[i].Result = strconv.FormatUint(changes[0].balance, 10)
	}
	return nil
}

// change is the new balance of an account.
type change struct {
	account string
	balance uint64
}

// plan returns the changes of a command, or the reason to reject it.
func plan(balances *bolt.Bucket, words []string) (changes []change, err error) {
	if len(words) < 3 {
		return nil, fmt.Errorf("the command has %d words, expected at least 3", len(words))
	}
	verb, names, last := words[0], words[1:len(words)-1], words[len(words)-1]
	amount, err := strconv.ParseUint(last, 10, 64)
	if err != nil || amount > maxAmount {
		return nil, fmt.Errorf("invalid amount %.20q", last)
	}
	first := balance(balances, names[0])
	switch {
	case verb == "deposit" && len(names) == 1:
		changes = []change{{names[0], first + amount}}
	case verb == "interest" && len(names) == 1 && amount <= 1000:
		changes = []change{{names[0], first + first*amount/100}}
	case verb != "transfer" || len(names) != 2 || names[0] == names[1]:
		return nil, fmt.Errorf("invalid command %.20q", verb)
	case first < amount:
		return nil, fmt.Errorf("insufficient funds: the balance is %d", first)
	default:
		changes = []change{{names[0], first - amount}, {names[1], balance(balances, names[1]) + amount}}
	}
	for _, c := range changes {
		if len(c.account) > maxName || c.balance > maxAmount {
			return nil, fmt.Errorf("the name or balance of account %.20q is too large", c.account)
		}
	}
	return changes, nil
}

// Balance returns an account's committed balance. Call it inside Node.Read.
func (l *Ledger) Balance(account string) (amount uint64, err error) {
	err = l.db.View(func(tx *bolt.Tx) error {
		amount = balance(tx.Bucket(accounts), account)
		return nil
	})
	return amount, err
}

func balance(balances *bolt.Bucket, account string) uint64 {
	if value := balances.Get([]byte(account)); value != nil {
		return binary.BigEndian.Uint64(value)
	}
	return 0
}

func encode(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }
