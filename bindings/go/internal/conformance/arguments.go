package main

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	grape "github.com/grapedb/grape/bindings/go"
)

// An object is a decoded JSON object. Numbers have the type json.Number.
type object = map[string]any

// An inexpressible value cannot be written in a Go program.
type inexpressible struct{ text string }

func (e inexpressible) Error() string { return e.text }

func goName(name string) string {
	result := ""
	for _, word := range strings.Split(name, "_") {
		switch word {
		case "id", "ids":
			result += "ID" + word[2:]
		default:
			result += strings.ToUpper(word[:1]) + word[1:]
		}
	}
	return result
}

// fill sets the fields of a struct from the members of a request.
func fill(target reflect.Value, members object) {
	for name, value := range members {
		field := target.FieldByName(goName(name))
		if !field.IsValid() {
			panic(inexpressible{fmt.Sprintf("%v has no member %s", target.Type(), name)})
		}
		if value != nil {
			field.Set(convert(value, field.Type()))
		}
	}
}

// makers create the values of types that a program does not write as a struct.
var makers map[reflect.Type]func(any) any

func init() {
	makers = map[reflect.Type]func(any) any{
		reflect.TypeFor[grape.Filter]():       func(v any) any { return makeFilter(v) },
		reflect.TypeFor[grape.Query]():        func(v any) any { return makeQuery(v) },
		reflect.TypeFor[grape.PointVectors](): func(v any) any { return makeVectors(v) },
		reflect.TypeFor[grape.VectorColumn](): func(v any) any { return makeColumn(v) },
		reflect.TypeFor[grape.IDColumn]():     func(v any) any { return makeIDs(v.([]any)) },
		reflect.TypeFor[grape.PointID]():      func(v any) any { return makeID(v) },
		reflect.TypeFor[grape.Selection]():    func(v any) any { return makeSelection(v) },
		reflect.TypeFor[grape.Operation]():    func(v any) any { return makeOperation(v.(object)) },
		reflect.TypeFor[grape.Durability]():   func(v any) any { return makeDurability(v) },
		reflect.TypeFor[any]():                func(v any) any { return v },
	}
}

func convert(value any, kind reflect.Type) reflect.Value {
	result := reflect.New(kind).Elem()
	if maker, ok := makers[kind]; ok {
		result.Set(reflect.ValueOf(maker(value)))
		return result
	}
	switch kind.Kind() {
	case reflect.Pointer:
		result.Set(reflect.New(kind.Elem()))
		result.Elem().Set(convert(value, kind.Elem()))
	case reflect.Struct:
		fill(result, structMembers(value, kind))
	case reflect.Slice:
		items, ok := value.([]any)
		if !ok {
			items = []any{value}
		}
		result.Set(reflect.MakeSlice(kind, len(items), len(items)))
		for i, item := range items {
			if item != nil {
				result.Index(i).Set(convert(item, kind.Elem()))
			}
		}
	case reflect.Map:
		members := value.(object)
		if _, ok := members["size"]; ok { // the settings of a single vector
			members = object{"": value}
		}
		result.Set(reflect.MakeMap(kind))
		for name, item := range members {
			result.SetMapIndex(reflect.ValueOf(name), convert(item, kind.Elem()))
		}
	default:
		if _, ok := value.(object); ok && kind.Kind() == reflect.Bool {
			value = true // multivector_config
		}
		decode(value, result.Addr().Interface())
		if result.IsZero() && kind.Kind() == reflect.Int {
			panic(inexpressible{"0 is the default of an option"})
		}
	}
	return result
}

// structMembers returns the members of a struct for which a request can contain only its name.
func structMembers(value any, kind reflect.Type) object {
	if members, ok := value.(object); ok {
		return members
	}
	return object{map[string]string{"OrderBy": "key", "WithLookup": "collection"}[kind.Name()]: value}
}

// decode stores a JSON value in a variable.
func decode(value, target any) {
	text, _ := json.Marshal(value)
	if err := json.Unmarshal(text, target); err != nil {
		panic(inexpressible{err.Error()})
	}
}

func makeID(value any) (id grape.PointID) {
	if value == nil {
		panic(inexpressible{"an id cannot be null"})
	}
	decode(value, &id)
	return id
}

func makeIDs(values []any) grape.IDColumn {
	var numbers grape.IDs
	var ids grape.PointIDs
	for _, value := range values {
		id := makeID(value)
		ids = append(ids, id)
		if number, ok := id.Number(); ok {
			numbers = append(numbers, number)
		}
	}
	if len(numbers) == len(ids) {
		return numbers
	}
	return ids
}

func makeVectors(value any) grape.PointVectors {
	switch value := value.(type) {
	case []any:
		if len(value) > 0 {
			if _, ok := value[0].([]any); ok {
				return convert(value, reflect.TypeFor[grape.MultiVector]()).Interface().(grape.MultiVector)
			}
		}
		if slices.Contains(value, nil) {
			panic(inexpressible{"a number cannot be null"})
		}
		var vector grape.Vector
		decode(value, &vector)
		return vector
	case object:
		if value["indices"] != nil {
			var vector grape.SparseVector
			decode(value, &vector)
			return vector
		}
		if value["model"] != nil {
			var text grape.Text
			decode(value, &text)
			return text
		}
		vectors := grape.NamedVectors{}
		for name, each := range value {
			vectors[name] = makeVectors(each)
		}
		return vectors
	}
	panic(inexpressible{fmt.Sprintf("%v is not a vector", value)})
}

// makeColumn returns rows if all vectors are dense and have the same length.
func makeColumn(value any) grape.VectorColumn {
	if named, ok := value.(object); ok {
		columns := grape.NamedColumns{}
		for name, each := range named {
			columns[name] = makeColumn(each)
		}
		return columns
	}
	var vectors grape.VectorList
	rows := grape.Rows[float32]{}
	for _, each := range value.([]any) {
		vectors = append(vectors, makeVectors(each))
		if vector, ok := vectors[len(vectors)-1].(grape.Vector); ok && (len(vectors) == 1 || len(vector) == rows.Dim) {
			rows.Dim = len(vector)
			rows.Data = append(rows.Data, vector...)
		}
	}
	if len(vectors) > 0 && rows.Dim > 0 && len(rows.Data) == rows.Dim*len(vectors) {
		return rows
	}
	return vectors
}

func makeSelection(value any) grape.Selection {
	var names []string
	switch value := value.(type) {
	case bool:
		if value {
			return grape.All
		}
		return grape.None
	case object:
		if value["exclude"] != nil {
			decode(value["exclude"], &names)
			return grape.Except(names...)
		}
		decode(value["include"], &names)
	default:
		decode(value, &names)
	}
	return grape.Only(names...)
}

func makeDurability(value any) grape.Durability {
	switch value {
	case "full":
		return grape.DurabilityFull
	case "none":
		return grape.DurabilityNone
	}
	var group struct{ Group int64 }
	decode(value, &group)
	return grape.DurabilityGroup(time.Duration(group.Group) * time.Millisecond)
}
