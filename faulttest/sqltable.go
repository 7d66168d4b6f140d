package faulttest

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// table maps keys to lists of integers within a transaction. After the first
// error, its methods do nothing. The statements have no placeholders, whose syntax
// depends on the driver.
type table struct {
	ctx context.Context
	tx  *sql.Tx
	err error
}

// corrupt stands for stored text that is not an integer. No client writes it, so
// the check reports it, whereas it would ignore a failed read.
const corrupt = math.MinInt32

func (t *table) list(key int) (list []int) {
	if t.err != nil {
		return nil
	}
	var text string
	if err := t.tx.QueryRowContext(t.ctx, fmt.Sprintf("SELECT v FROM faulttest WHERE k = %d", key)).Scan(&text); !errors.Is(err, sql.ErrNoRows) {
		t.err = err
	}
	for field := range strings.FieldsSeq(text) {
		n, err := strconv.Atoi(field)
		if err != nil {
			n = corrupt
		}
		list = append(list, n)
	}
	return list
}

// value returns the only element of a list, or 0 if it is empty.
func (t *table) value(key int) int {
	switch list := t.list(key); len(list) {
	case 0:
		return 0
	case 1:
		return list[0]
	}
	return corrupt
}

func (t *table) put(key int, list ...int) {
	literal := "'" + strings.Trim(fmt.Sprint(list), "[]") + "'"
	t.upsert(key, literal, literal)
}

func (t *table) append(key, element int) {
	t.upsert(key, fmt.Sprintf("CONCAT(v, ' %d')", element), fmt.Sprintf("'%d'", element))
}

// upsert sets a row to one of two SQL expressions. If two transactions insert the
// same key, one fails.
func (t *table) upsert(key int, updated, inserted string) {
	if t.exec("UPDATE faulttest SET v = %s WHERE k = %d", updated, key) == 0 {
		t.exec("INSERT INTO faulttest (k, v) VALUES (%d, %s)", key, inserted)
	}
}

func (t *table) exec(format string, args ...any) (rows int64) {
	if t.err != nil {
		return 0
	}
	var result sql.Result
	if result, t.err = t.tx.ExecContext(t.ctx, fmt.Sprintf(format, args...)); t.err == nil {
		rows, t.err = result.RowsAffected()
	}
	return rows
}
