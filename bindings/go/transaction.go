//go:build cgo

package grape

import (
	"context"
	"errors"
)

// attemptsMax limits how often a transaction is repeated.
const attemptsMax = 100

// Transaction combines several reads and writes. Reads see the state in which the transaction began,
// and its own writes. Use a transaction from one goroutine at a time. docs/transactions.md describes
// the guarantees.
type Transaction struct {
	scope
	isOpen bool
}

// Transaction calls `run` and commits what it has written through the transaction: all writes become
// visible together, or none if `run` returns an error or panics.
//
// If another commit has changed data that the transaction used, it is repeated, up to 100 times. So `run`
// can be called several times. An [ErrConflict] from `run`, such as a wrong IfVersion, is returned at once.
func (db *Database) Transaction(ctx context.Context, run func(*Transaction) error, options ...BeginTransaction) error {
	for attempt := 1; ; attempt++ {
		isCommitConflict, err := db.runOnce(ctx, run, options)
		if !isCommitConflict && !errors.Is(err, ErrRetry) || attempt == attemptsMax {
			return err
		}
	}
}

// runOnce returns true if the commit conflicts with another one.
func (db *Database) runOnce(ctx context.Context, run func(*Transaction) error, options []BeginTransaction) (bool, error) {
	transaction, err := db.Begin(ctx, options...)
	if err != nil {
		return false, err
	}
	defer transaction.Rollback()
	if err := run(transaction); err != nil {
		return false, err
	}
	_, err = transaction.Commit(ctx)
	return errors.Is(err, ErrConflict), err
}

// Begin begins a transaction. It ends with Commit or Rollback, or after a timeout. Usually
// [Database.Transaction] is simpler.
func (db *Database) Begin(ctx context.Context, options ...BeginTransaction) (*Transaction, error) {
	begun, err := result[struct{ Transaction uint64 }](ctx, db.scope(), first(options))
	if err != nil {
		return nil, err
	}
	return &Transaction{scope{db: db, transaction: begun.Transaction}, true}, nil
}

// Collection returns a collection whose methods are part of the transaction.
func (t *Transaction) Collection(name string) *Collection {
	return &Collection{scope{t.db, name, t.transaction}}
}

// Commit ends the transaction and makes its writes visible. It returns the number of the commit. After
// [ErrConflict], repeat the whole transaction.
func (t *Transaction) Commit(ctx context.Context, options ...WriteOptions) (uint64, error) {
	done, err := result[struct{ Commit uint64 }](ctx, t.scope, plain{"commit_transaction", first(options)})
	t.isOpen = t.isOpen && err != nil
	return done.Commit, err
}

// Rollback ends the transaction and discards its writes. It does nothing after Commit or Rollback, so
// it can be deferred.
func (t *Transaction) Rollback() error {
	if !t.isOpen {
		return nil
	}
	t.isOpen = false
	return do(context.Background(), t.scope, plain{name: "rollback_transaction"})
}

// SetSavepoint marks the current state, so that later writes can be discarded.
func (t *Transaction) SetSavepoint(ctx context.Context, name string) error {
	return do(ctx, t.scope, SetSavepoint{Name: name})
}

// RollbackToSavepoint discards the writes since the latest savepoint with this name.
func (t *Transaction) RollbackToSavepoint(ctx context.Context, name string) error {
	return do(ctx, t.scope, RollbackToSavepoint{Name: name})
}
