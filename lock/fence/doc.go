// Package fence enforces fencing tokens in HTTP services and SQL databases, for
// applications that use lock/client.
//
// Over HTTP, [Transport] sends the token of the request's context in a header,
// and [Handler] rejects requests with a stale token.
//
// In a database, [Tokens] stores the highest token in the same transaction as
// the write, so the transaction of a former holder fails:
//
//	err := fence.Tokens{}.Do(ctx, db, "orders/42", held.Token(), write)
//
// For a resource in the same process, use [lock.Guard].
package fence
