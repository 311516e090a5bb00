// Command conformance runs the cases of tests/conformance with the methods of this binding.
//
// usage: conformance CASES.json...
//
// Each case runs twice: with a context that cannot be cancelled and points in columns, and with one that
// can and points in lists.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"reflect"
	"slices"
	"strings"

	grape "github.com/grapedb/grape/bindings/go"
)

var statuses = strings.Fields("OK INVALID NOT_FOUND EXISTS UNSUPPORTED LIMIT CONFLICT IO CORRUPT NOMEM BUSY CLOSED " +
	"FORKED READONLY FULL UNKNOWN_OUTCOME CANCELLED INTERNAL RETRY CROSS_SHARD KEY")

// A caseRun runs the steps of a case. `variables` contains the values of names such as "$version".
type caseRun struct {
	calls     *calls
	variables map[string]any
}

// run returns a description of the outcome if it is not the expected one.
func (r *caseRun) run(text object) string {
	s := step{arguments: object{}, options: object{}}
	s.call = text["call"].(string)
	s.transaction, _ = text["transaction"].(string)
	want, isError := text["error"].(object)
	s.fails = isError
	if arguments, ok := text["arguments"]; ok {
		s.arguments = r.replace(arguments).(object)
	}
	if options, ok := text["options"]; ok {
		s.options = r.replace(options).(object)
	}
	result, err := r.try(s)
	for err == nil && text["until_error"] == true {
		_, err = r.try(s)
	}
	var impossible inexpressible
	if errors.As(err, &impossible) && isError {
		fmt.Printf("  cannot be written in Go: %s: %v: expects %v\n", s.call, err, want["message"])
		return ""
	}
	if err != nil {
		return describe(err, want)
	}
	encoded, _ := json.Marshal(result)
	if expected, ok := text["result"]; isError || ok && !r.matches(r.replace(expected), parse(encoded), false) {
		return string(encoded)
	}
	return ""
}

func (r *caseRun) try(s step) (result any, err error) {
	defer func() {
		if reason := recover(); reason != nil {
			impossible, ok := reason.(inexpressible)
			if !ok {
				panic(reason)
			}
			err = impossible
		}
	}()
	return operations[s.call](r.calls, s)
}

func describe(err error, want object) string {
	var failure *grape.Error
	if !errors.As(err, &failure) {
		return err.Error()
	}
	message, _ := want["message"].(string)
	status := "GRAPE_E_" + statuses[-failure.Status]
	if want != nil && want["status"] == status && strings.Contains(failure.Message, message) &&
		(want["what"] == nil || want["what"] == failure.What) &&
		(want["reason"] == nil || want["reason"] == failure.Reason) {
		return ""
	}
	return fmt.Sprintf("%s %s: %s", status, failure.What, failure.Message)
}

// replace replaces the names of variables that have a value.
func (r *caseRun) replace(value any) any {
	switch value := value.(type) {
	case object:
		result := object{}
		for name, each := range value {
			result[name] = r.replace(each)
		}
		return result
	case []any:
		result := make([]any, len(value))
		for i, each := range value {
			result[i] = r.replace(each)
		}
		return result
	case string:
		if known, ok := r.variables[value]; ok {
			return known
		}
	}
	return value
}

// matches compares values. With `exact`, objects must not have other members than the expected ones.
func (r *caseRun) matches(want, got any, exact bool) bool {
	switch want := want.(type) {
	case object:
		if items, ok := want["unordered"].([]any); ok {
			found, _ := got.([]any)
			return len(items) == len(found) && !slices.ContainsFunc(items, func(item any) bool {
				return !slices.ContainsFunc(found, func(other any) bool { return r.matches(item, other, exact) })
			})
		}
		members, ok := got.(object)
		if !ok && got != nil || exact && len(members) != len(want) {
			return false
		}
		for name, value := range want {
			if !r.matches(value, members[name], exact || name == "payload" || name == "vector") {
				return false
			}
		}
		return true
	case []any:
		items, ok := got.([]any)
		if !ok || len(items) != len(want) {
			return false
		}
		for i := range want {
			if !r.matches(want[i], items[i], exact) {
				return false
			}
		}
		return true
	case string:
		if strings.HasPrefix(want, "$") {
			r.variables[want] = got
			return got != nil
		}
	case json.Number:
		number, ok := got.(json.Number)
		return ok && (want == number || strings.ContainsAny(string(want+number), ".e") && near(want, number))
	}
	return reflect.DeepEqual(want, got)
}

func near(a, b json.Number) bool {
	x, _ := a.Float64()
	y, _ := b.Float64()
	return math.Abs(x-y) <= 1e-5*max(1, math.Abs(x))
}

func parse(text []byte) (value any) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&value); err != nil {
		panic(err)
	}
	return value
}

// runCase returns whether all steps had the expected outcome.
func runCase(ctx context.Context, steps []any) bool {
	folder, err := os.MkdirTemp("", "conformance")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(folder)
	c := &calls{ctx: ctx, folder: folder, listsPoints: ctx.Done() != nil, transactions: map[string]*grape.Transaction{}}
	defer func() {
		for _, db := range c.databases {
			db.Close()
		}
	}()
	run := &caseRun{calls: c, variables: map[string]any{}}
	for _, each := range append([]any{object{"call": "open"}}, steps...) {
		if outcome := run.run(each.(object)); outcome != "" {
			text, _ := json.Marshal(each)
			fmt.Printf("  %s\n  returned %s\n", text, outcome)
			return false
		}
	}
	return true
}

func main() {
	cancellable, cancel := context.WithCancel(context.Background())
	defer cancel()
	passed, failed := 0, 0
	for _, path := range os.Args[1:] {
		text, err := os.ReadFile(path)
		if err != nil {
			panic(err)
		}
		file := parse(text).(object)
		setup, _ := file["setup"].([]any)
		for _, each := range file["cases"].([]any) {
			steps := append(slices.Clone(setup), each.(object)["steps"].([]any)...)
			if runCase(context.Background(), steps) && runCase(cancellable, steps) {
				passed++
			} else {
				fmt.Printf("FAILED %v\n", each.(object)["name"])
				failed++
			}
		}
	}
	fmt.Printf("conformance go: %d passed, %d failed\n", passed, failed)
	fmt.Printf("%d passed, %d failed, 0 skipped\n", passed, failed)
	if failed > 0 {
		os.Exit(1)
	}
}
