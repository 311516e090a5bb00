package main

import (
	"context"
	"os"
	"path/filepath"
	"reflect"

	grape "github.com/grapedb/grape/bindings/go"
)

// calls are the databases and transactions of a case. Each call has a function in `operations`.
type calls struct {
	ctx          context.Context
	folder       string
	listsPoints  bool // pass points as a list, and not in columns
	databases    []*grape.Database
	transactions map[string]*grape.Transaction
}

// step is a step of a case. `request` has the members of the operation and the write options.
type step struct {
	call, transaction string
	fails             bool
	arguments         object
	options           object
}

func (c *calls) db() *grape.Database { return c.databases[len(c.databases)-1] }

func (c *calls) collection(s step) *grape.Collection {
	name, _ := s.arguments["collection_name"].(string)
	if transaction := c.transactions[s.transaction]; transaction != nil {
		return transaction.Collection(name)
	}
	return c.db().Collection(name)
}

// request returns the arguments of a step as a struct of the package.
func request[T any](s step) (result T) {
	members := object{}
	for name, value := range s.arguments {
		if name != "collection_name" || reflect.TypeFor[T]() == reflect.TypeFor[grape.BatchUpdate]() {
			members[name] = value
		}
	}
	target := reflect.ValueOf(&result).Elem()
	fill(target, members)
	fill(target, s.options)
	return result
}

// on calls a method of a collection that takes a request.
func on[T, R any](method func(*grape.Collection, context.Context, T) (R, error), show func(R) any) func(*calls, step) (any, error) {
	return func(c *calls, s step) (any, error) {
		found, err := method(c.collection(s), c.ctx, request[T](s))
		return show(found), err
	}
}

// change calls a method that returns only an error.
func change[T any](method func(*grape.Collection, context.Context, T) error) func(*calls, step) (any, error) {
	return func(c *calls, s step) (any, error) { return true, method(c.collection(s), c.ctx, request[T](s)) }
}

// whole calls a method of the database without arguments.
func whole(method func(*grape.Database, context.Context) error) func(*calls, step) (any, error) {
	return func(c *calls, _ step) (any, error) { return true, method(c.db(), c.ctx) }
}

func writeOptions(s step) grape.WriteOptions {
	return request[grape.WriteOptions](step{options: s.options})
}

var operations map[string]func(*calls, step) (any, error)

// long: a table with one entry for each call
func init() {
	operations = map[string]func(*calls, step) (any, error){
		"update_vectors":      on((*grape.Collection).UpdateVectors, written),
		"delete_points":       on((*grape.Collection).Delete, written),
		"delete_vectors":      on((*grape.Collection).DeleteVectors, written),
		"set_payload":         on((*grape.Collection).SetPayload, written),
		"overwrite_payload":   on((*grape.Collection).OverwritePayload, written),
		"delete_payload":      on((*grape.Collection).DeletePayload, written),
		"clear_payload":       on((*grape.Collection).ClearPayload, written),
		"get_points":          on((*grape.Collection).GetMany, points),
		"query_points":        on((*grape.Collection).Search, page),
		"query_batch_points":  on((*grape.Collection).SearchMany, pages),
		"query_points_groups": on((*grape.Collection).SearchGroups, groups),
		"search_matrix_pairs": on((*grape.Collection).NearestPairs, pairs),
		"facet":               on((*grape.Collection).Facet, facets),
		"facet_numbers":       on((*grape.Collection).FacetNumbers, func(found grape.Numbers) any { return found }),
		"get_changes":         on((*grape.Collection).Changes, func(found grape.Changes) any { return found }),
		"explain":             on((*grape.Collection).Explain, func(plan grape.JSON) any { return plan }),
		"update_collection":   change((*grape.Collection).Update),
		"create_vector_name":  change((*grape.Collection).CreateVector),
		"delete_vector_name":  change((*grape.Collection).DeleteVector),
		"create_field_index":  change((*grape.Collection).CreateIndex),
		"delete_field_index":  change((*grape.Collection).DeleteIndex),
		"flush":               whole((*grape.Database).Flush),
		"erase_deleted":       whole((*grape.Database).EraseDeleted),
		"pause_background":    whole((*grape.Database).PauseBackground),
		"resume_background":   whole((*grape.Database).ResumeBackground),

		"upsert_points": upsert, "scroll_points": scroll, "find_pairs": findPairs,
		"open": open, "backup": backup, "restore": restore, "begin_transaction": begin,
		"close": func(c *calls, _ step) (any, error) { return true, c.db().Close() },
		"get_point": func(c *calls, s step) (any, error) {
			found, err := c.collection(s).Get(c.ctx, makeID(s.arguments["id"]))
			return point(found), err
		},
		"count_points": func(c *calls, s step) (any, error) {
			count, err := c.collection(s).Count(c.ctx, request[grape.CountPoints](s).Filter)
			return object{"count": count}, err
		},
		"optimize": func(c *calls, s step) (any, error) {
			if s.arguments["collection_name"] != nil {
				return true, c.collection(s).Optimize(c.ctx)
			}
			return true, c.db().Optimize(c.ctx)
		},
		"batch_update": func(c *calls, s step) (any, error) {
			found, err := c.db().BatchUpdate(c.ctx, request[grape.BatchUpdate](s))
			return written(found), err
		},
		"request":       func(c *calls, s step) (any, error) { return c.db().Request(c.ctx, s.arguments) },
		"database_info": func(c *calls, _ step) (any, error) { return c.db().Info(c.ctx) },
		"verify": func(c *calls, _ step) (any, error) {
			report, err := c.db().Verify(c.ctx)
			return object{"points": report.Points, "problems": report.Problems}, err
		},

		"create_collection": func(c *calls, s step) (any, error) {
			name := c.collection(s).Name()
			_, err := c.db().CreateCollection(c.ctx, name, request[grape.CreateCollection](s))
			return true, err
		},
		"rename_collection": func(c *calls, s step) (any, error) {
			return true, c.db().RenameCollection(c.ctx, c.collection(s).Name(), request[grape.RenameCollection](s))
		},
		"copy_collection": func(c *calls, s step) (any, error) {
			return true, c.db().CopyCollection(c.ctx, c.collection(s).Name(), request[grape.CopyCollection](s))
		},
		"delete_collection": func(c *calls, s step) (any, error) {
			return c.db().DeleteCollection(c.ctx, c.collection(s).Name(), writeOptions(s))
		},
		"get_collection": func(c *calls, s step) (any, error) { return c.collection(s).Info(c.ctx) },
		"get_collections": func(c *calls, _ step) (any, error) {
			names, err := c.db().Collections(c.ctx)
			found := make([]object, len(names))
			for i, name := range names {
				found[i] = object{"name": name}
			}
			return object{"collections": found}, err
		},
		"collection_exists": func(c *calls, s step) (any, error) {
			exists, err := c.db().CollectionExists(c.ctx, c.collection(s).Name())
			return object{"exists": exists}, err
		},
		"update_aliases": func(c *calls, s step) (any, error) {
			return true, c.db().UpdateAliases(c.ctx, request[grape.UpdateAliases](s))
		},
		"get_collection_aliases": func(c *calls, s step) (any, error) {
			aliases, err := c.db().Aliases(c.ctx, c.collection(s).Name())
			found := []object{}
			for alias, name := range aliases {
				found = append(found, object{"alias_name": alias, "collection_name": name})
			}
			return object{"aliases": found}, err
		},

		"commit_transaction": func(c *calls, s step) (any, error) {
			commit, err := c.transactions[s.transaction].Commit(c.ctx, writeOptions(s))
			return object{"commit": commit}, err
		},
		"rollback_transaction": func(c *calls, s step) (any, error) {
			return true, c.transactions[s.transaction].Rollback()
		},
		"set_savepoint": func(c *calls, s step) (any, error) {
			return true, c.transactions[s.transaction].SetSavepoint(c.ctx, s.arguments["name"].(string))
		},
		"rollback_to_savepoint": func(c *calls, s step) (any, error) {
			return true, c.transactions[s.transaction].RollbackToSavepoint(c.ctx, s.arguments["name"].(string))
		},
	}
}

func open(c *calls, s step) (any, error) {
	path, isFile := s.arguments["path"].(string)
	if isFile {
		path = filepath.Join(c.folder, path)
	} else if path = os.Getenv("GRAPE_TEST_URL"); path == "" || len(s.arguments) != 0 {
		path = ":memory:"
	}
	options := grape.Options{MustExist: s.arguments["create"] == false, Exclusive: s.arguments["shared"] != true}
	options.ReadOnly = s.arguments["read_only"] == true
	if bytes := s.arguments["memory_bytes_max"]; bytes != nil {
		decode(bytes, &options.MemoryBytesMax)
	}
	db, err := grape.Open(path, options)
	if err == nil {
		c.databases = append(c.databases, db)
	}
	return true, err
}

func backup(c *calls, s step) (any, error) {
	options := grape.BackupOptions{Progress: func(done, total uint64) {}}
	options.Collection, _ = s.arguments["collection"].(string)
	return true, c.db().Backup(c.ctx, filepath.Join(c.folder, s.arguments["path"].(string)), options)
}

func restore(c *calls, s step) (any, error) {
	var options grape.RestoreOptions
	options.Collection, _ = s.arguments["collection"].(string)
	options.NewName, _ = s.arguments["new_name"].(string)
	options.Replace, _ = s.arguments["replace"].(bool)
	options.Missing, _ = s.arguments["missing"].(bool)
	options.Filter, _ = s.arguments["filter"].(map[string]any)
	if key, ok := s.arguments["key"].(string); ok {
		options.Key = grape.NewKey(key)
	}
	restored, err := c.db().Restore(c.ctx, filepath.Join(c.folder, s.arguments["path"].(string)), options)
	return map[string]any{"collections": restored.Collections, "points": restored.Points}, err
}

func begin(c *calls, s step) (any, error) {
	transaction, err := c.db().Begin(c.ctx, request[grape.BeginTransaction](step{arguments: s.arguments}))
	c.transactions[s.transaction] = transaction
	return true, err
}

func upsert(c *calls, s step) (any, error) {
	points := request[grape.UpsertPoints](s)
	if c.listsPoints && !s.fails { // Errors name the column.
		points.Points, points.Batch = listOf(s.arguments["batch"].(object)), nil
	}
	found, err := c.collection(s).Upsert(c.ctx, points)
	return written(found), err
}

// listOf converts columns to a list of points.
func listOf(batch object) []grape.PointInput {
	ids := batch["ids"].([]any)
	at := func(column any, i int) any {
		values, _ := column.([]any)
		if values == nil {
			return nil
		}
		if i >= len(values) {
			panic(inexpressible{"columns of different lengths"})
		}
		return values[i]
	}
	points := make([]grape.PointInput, len(ids))
	for i := range points {
		members := object{"id": ids[i], "payload": at(batch["payloads"], i), "if_version": at(batch["if_versions"], i),
			"vector": at(batch["vectors"], i)}
		if named, ok := batch["vectors"].(object); ok {
			vectors := object{}
			for name, column := range named {
				vectors[name] = at(column, i)
			}
			members["vector"] = vectors
		}
		fill(reflect.ValueOf(&points[i]).Elem(), members)
	}
	return points
}

// scroll takes one point more than the limit to know the next page, because methods hide pages.
func scroll(c *calls, s step) (any, error) {
	request := request[grape.ScrollPoints](s)
	limit := request.Limit
	if limit == 0 {
		limit = 10
	}
	if request.OrderBy == nil {
		request.Limit = 0
	}
	var found []grape.Point
	for point, err := range c.collection(s).Scroll(c.ctx, request) {
		if err != nil {
			return nil, err
		}
		if len(found) == limit {
			return object{"points": points(found), "next_page_offset": point.ID}, nil
		}
		found = append(found, point)
	}
	return page(found), nil
}

// findPairs reads all pairs, from pages of one point.
func findPairs(c *calls, s step) (any, error) {
	request := request[grape.FindPairs](s)
	request.PageSize = 1
	a, b, scores := []any{}, []any{}, []any{}
	for pair, err := range c.collection(s).Pairs(c.ctx, request) {
		if err != nil {
			return nil, err
		}
		a, b, scores = append(a, pair.A), append(b, pair.B), append(scores, pair.Score)
	}
	return object{"a": a, "b": b, "scores": scores}, nil
}
