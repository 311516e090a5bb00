// The scenario of ../README.md with Qdrant's client for Go.
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"

	q "github.com/qdrant/go-client/qdrant"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
)

const name, uuid = "fruit", "5c56c793-69f3-4fbf-87e6-c4bf54c28c26"

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// expect compares the printed values, separated by spaces, with a text.
func expect(wanted string, values ...any) {
	if found := strings.TrimSpace(fmt.Sprintln(values...)); found != wanted {
		panic(fmt.Sprintf("expected %q, found %q", wanted, found))
	}
}

func code(_ any, err error) codes.Code { return status.Code(err) }

func ids[T interface{ GetId() *q.PointId }](points []T) (all []string) {
	for _, point := range points {
		if id := point.GetId(); id.GetUuid() != "" {
			all = append(all, id.GetUuid())
		} else {
			all = append(all, fmt.Sprint(id.GetNum()))
		}
	}
	return all
}

func connect(key string) *q.Client {
	port := must(strconv.Atoi(os.Getenv("GRPC_PORT")))
	return must(q.NewClient(&q.Config{Host: "127.0.0.1", Port: port, APIKey: key}))
}

// long: the steps of the scenario depend on each other
func main() {
	ctx, client := context.Background(), connect(os.Getenv("API_KEY"))
	wait, dense, nearest, red := q.PtrOf(true), q.PtrOf("dense"), q.NewQuery(1, 0), q.NewMatch("color", "red")
	count := func(collection string, conditions ...*q.Condition) uint64 {
		return must(client.Count(ctx, &q.CountPoints{CollectionName: collection, Filter: &q.Filter{Must: conditions}}))
	}
	expect("1.19.", must(client.HealthCheck(ctx)).Version[:5])

	// Collection and points
	create := &q.CreateCollection{CollectionName: name,
		VectorsConfig:       q.NewVectorsConfigMap(map[string]*q.VectorParams{"dense": {Size: 2, Distance: q.Distance_Dot}}),
		SparseVectorsConfig: q.NewSparseVectorsConfig(map[string]*q.SparseVectorParams{"words": {}})}
	check(client.CreateCollection(ctx, create))
	must(client.CreateFieldIndex(ctx, &q.CreateFieldIndexCollection{CollectionName: name, Wait: wait,
		FieldName: "color", FieldType: q.FieldType_FieldTypeKeyword.Enum()}))
	var points []*q.PointStruct
	for n := 1; n <= 6; n++ {
		points = append(points, &q.PointStruct{Id: q.NewIDNum(uint64(n)),
			Vectors: q.NewVectorsMap(map[string]*q.Vector{"dense": q.NewVector(float32(n), 1),
				"words": q.NewVectorSparse([]uint32{uint32(n % 2)}, []float32{float32(10 - n)})}),
			Payload: q.NewValueMap(map[string]any{"n": n, "color": []string{"blue", "red"}[n%2],
				"more": map[string]any{"tags": []any{"é", 0.5, true, nil}}})})
	}
	points[5].Id = q.NewID(uuid)
	expect("Completed", must(client.Upsert(ctx, &q.UpsertPoints{CollectionName: name, Wait: wait, Points: points})).Status)
	info := must(client.GetCollectionInfo(ctx, name))
	params := info.Config.Params
	expect("Green 6 Keyword", info.Status, info.GetPointsCount(), info.PayloadSchema["color"].DataType)
	expect("2 true", params.VectorsConfig.GetParamsMap().Map["dense"].Size, params.SparseVectorsConfig.Map["words"] != nil)
	expect("[fruit]", must(client.ListCollections(ctx)))
	got := must(client.Get(ctx, &q.GetPoints{CollectionName: name, Ids: []*q.PointId{q.NewID(uuid), q.NewIDNum(99)},
		WithVectors: q.NewWithVectors(true)}))
	vectors := got[0].Vectors.GetVectors().Vectors
	expect("["+uuid+"] [6 1] [4]", ids(got), vectors["dense"].GetDenseVector().Data, vectors["words"].GetSparseVector().Values)
	expect("true", proto.Equal(&q.Struct{Fields: got[0].Payload}, &q.Struct{Fields: points[5].Payload}))

	// Reads
	found := must(client.Query(ctx, &q.QueryPoints{CollectionName: name, Query: nearest, Using: dense,
		Filter: &q.Filter{Must: []*q.Condition{red, q.NewRange("n", &q.Range{Lt: q.PtrOf(5.0)})}}}))
	expect("[3 1] 3 1", ids(found), found[0].Score, found[1].Score)
	found = must(client.Query(ctx, &q.QueryPoints{CollectionName: name, Query: q.NewQueryFusion(q.Fusion_RRF),
		Prefetch: []*q.PrefetchQuery{{Query: nearest, Using: dense, Limit: q.PtrOf[uint64](3)},
			{Query: q.NewQuerySparse([]uint32{1}, []float32{1}), Using: q.PtrOf("words")}}}))
	expect("5 5 0.58333", len(found), ids(found)[0], fmt.Sprintf("%.5f", found[0].Score))
	var groups []any
	for _, group := range must(client.QueryGroups(ctx, &q.QueryPointGroups{CollectionName: name, Query: nearest,
		Using: dense, GroupBy: "color", GroupSize: q.PtrOf[uint64](2)})) {
		groups = append(groups, group.Id.GetStringValue(), ids(group.Hits))
	}
	expect("blue ["+uuid+" 4] red [5 3]", groups...)
	var pages []any
	for scroll := (&q.ScrollPoints{CollectionName: name, Limit: q.PtrOf[uint32](4)}); pages == nil || scroll.Offset != nil; {
		page, next, err := client.ScrollAndOffset(ctx, scroll)
		pages, scroll.Offset = append(pages, ids(must(page, err))), next
	}
	expect("[1 2 3 4] [5 "+uuid+"]", pages...)
	expect("3", count(name, red))

	// Updates
	only := func(id uint64) *q.PointsSelector { return q.NewPointsSelector(q.NewIDNum(id)) }
	must(client.SetPayload(ctx, &q.SetPayloadPoints{CollectionName: name, Wait: wait, PointsSelector: only(1),
		Payload: q.NewValueMap(map[string]any{"color": "green"})}))
	var facet []any
	for _, hit := range must(client.Facet(ctx, &q.FacetCounts{CollectionName: name, Key: "color"})) {
		facet = append(facet, hit.Value.GetStringValue(), hit.Count)
	}
	expect("blue 3 red 2 green 1", facet...)
	must(client.UpdateVectors(ctx, &q.UpdatePointVectors{CollectionName: name, Wait: wait, Points: []*q.PointVectors{
		{Id: q.NewIDNum(1), Vectors: q.NewVectorsMap(map[string]*q.Vector{"dense": q.NewVector(9, 1)})}}}))
	found = must(client.Query(ctx, &q.QueryPoints{CollectionName: name, Query: nearest, Using: dense}))
	expect("1 9", ids(found)[0], found[0].Score)
	results := must(client.UpdateBatch(ctx, &q.UpdateBatchPoints{CollectionName: name, Wait: wait,
		Operations: []*q.PointsUpdateOperation{
			q.NewPointsUpdateDeletePoints(&q.PointsUpdateOperation_DeletePoints{Points: only(2)}),
			q.NewPointsUpdateDeletePayload(&q.PointsUpdateOperation_DeletePayload{PointsSelector: only(3),
				Keys: []string{"color"}})}}))
	expect("Completed Completed 5 1", results[0].Status, results[1].Status, count(name), count(name, red))

	// Aliases and snapshots
	check(client.CreateAlias(ctx, "food", name))
	expect("[food] 5", must(client.ListCollectionAliases(ctx, name)), count("food"))
	check(client.DeleteAlias(ctx, "food"))
	snapshot := must(client.CreateSnapshot(ctx, name))
	listed := must(client.ListSnapshots(ctx, name))
	expect("1 true "+snapshot.Name, len(listed), snapshot.Size > 0, listed[0].Name)
	check(client.DeleteSnapshot(ctx, name, snapshot.Name))
	expect("[]", must(client.ListSnapshots(ctx, name)))

	// Errors
	expect("NotFound", code(client.GetCollectionInfo(ctx, "food")))
	expect("InvalidArgument", code(client.Query(ctx, &q.QueryPoints{CollectionName: name, Query: q.NewQuery(1, 2, 3), Using: dense})))
	expect("AlreadyExists", status.Code(client.CreateCollection(ctx, create)))
	expect("Unauthenticated", code(connect("wrong").ListCollections(ctx)))

	// Deletion
	must(client.Delete(ctx, &q.DeletePoints{CollectionName: name, Wait: wait,
		Points: q.NewPointsSelectorFilter(&q.Filter{Must: []*q.Condition{red}})}))
	expect("4", count(name))
	check(client.DeleteCollection(ctx, name))
	expect("false", must(client.CollectionExists(ctx, name)))
}
