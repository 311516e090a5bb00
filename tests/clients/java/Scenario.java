// The scenario of ../README.md with Qdrant's client for Java.

import static io.qdrant.client.ConditionFactory.matchKeyword;
import static io.qdrant.client.ConditionFactory.range;
import static io.qdrant.client.QueryFactory.fusion;
import static io.qdrant.client.QueryFactory.nearest;
import static io.qdrant.client.ValueFactory.list;
import static io.qdrant.client.ValueFactory.nullValue;
import static io.qdrant.client.ValueFactory.value;
import static io.qdrant.client.VectorFactory.vector;
import static io.qdrant.client.VectorsFactory.namedVectors;

import io.grpc.Status;
import io.qdrant.client.*;
import io.qdrant.client.grpc.Collections.*;
import io.qdrant.client.grpc.Common.*;
import io.qdrant.client.grpc.Points.*;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

public class Scenario {
  static final String NAME = "fruit";
  static final Filter RED = Filter.newBuilder().addMust(matchKeyword("color", "red")).build();
  static final CreateCollection CREATE = CreateCollection.newBuilder().setCollectionName(NAME)
      .setVectorsConfig(VectorsConfig.newBuilder().setParamsMap(VectorParamsMap.newBuilder()
          .putMap("dense", VectorParams.newBuilder().setSize(2).setDistance(Distance.Dot).build())))
      .setSparseVectorsConfig(SparseVectorConfig.newBuilder().putMap("words", SparseVectorParams.getDefaultInstance()))
      .build();

  static void expect(Object wanted, Object found) {
    if (!wanted.equals(found)) throw new AssertionError("expected " + wanted + ", found " + found);
  }

  static Status.Code code(Future<?> call) throws InterruptedException {
    try {
      call.get();
      return Status.Code.OK;
    } catch (ExecutionException error) {
      return Status.fromThrowable(error).getCode();
    }
  }

  static QdrantClient connect(String key) {
    int port = Integer.parseInt(System.getenv("GRPC_PORT"));
    return new QdrantClient(QdrantGrpcClient.newBuilder("127.0.0.1", port, false).withApiKey(key).build());
  }

  /** Returns the id of the n-th point. */
  static PointId id(int n) {
    return n == 6 ? PointIdFactory.id(UUID.fromString("5c56c793-69f3-4fbf-87e6-c4bf54c28c26")) : PointIdFactory.id(n);
  }

  static PointStruct point(int n) {
    return PointStruct.newBuilder().setId(id(n))
        .setVectors(namedVectors(Map.of("dense", vector(n, 1), "words", vector(List.of(10f - n), List.of(n % 2)))))
        .putAllPayload(Map.of("n", value(n), "color", value(n % 2 == 1 ? "red" : "blue"),
            "tags", list(List.of(value("\u00e9"), value(0.5), value(true), nullValue()))))
        .build();
  }

  static PointsSelector only(int n) {
    return PointsSelector.newBuilder().setPoints(PointsIdsList.newBuilder().addIds(id(n))).build();
  }

  static QueryPoints.Builder query() {
    return QueryPoints.newBuilder().setCollectionName(NAME).setQuery(nearest(1, 0)).setUsing("dense");
  }

  static List<Object> scores(List<ScoredPoint> points) {
    return points.stream().flatMap(point -> List.<Object>of(point.getId(), point.getScore()).stream()).toList();
  }

  static void fill(QdrantClient client) throws Exception {
    expect(true, client.createCollectionAsync(CREATE).get().getResult());
    client.createPayloadIndexAsync(NAME, "color", PayloadSchemaType.Keyword, null, true, null, null).get();
    var points = IntStream.rangeClosed(1, 6).mapToObj(Scenario::point).toList();
    expect(UpdateStatus.Completed, client.upsertAsync(NAME, points).get().getStatus());
    var info = client.getCollectionInfoAsync(NAME).get();
    var params = info.getConfig().getParams();
    expect(List.of(CollectionStatus.Green, 6L), List.of(info.getStatus(), info.getPointsCount()));
    expect(PayloadSchemaType.Keyword, info.getPayloadSchemaOrThrow("color").getDataType());
    expect(2L, params.getVectorsConfig().getParamsMap().getMapOrThrow("dense").getSize());
    expect(true, params.getSparseVectorsConfig().containsMap("words"));
    expect(List.of(NAME), client.listCollectionsAsync().get());
    var got = client.retrieveAsync(NAME, List.of(id(6), id(99)), true, true, null).get();
    expect(List.of(1, id(6), point(6).getPayloadMap()), List.of(got.size(), got.get(0).getId(), got.get(0).getPayloadMap()));
    var vectors = got.get(0).getVectors().getVectors();
    expect(List.of(6f, 1f), vectors.getVectorsOrThrow("dense").getDense().getDataList());
    expect(List.of(4f), vectors.getVectorsOrThrow("words").getSparse().getValuesList());
  }

  static void read(QdrantClient client) throws Exception {
    var filter = RED.toBuilder().addMust(range("n", Range.newBuilder().setLt(5).build()));
    expect(List.of(id(3), 3f, id(1), 1f), scores(client.queryAsync(query().setFilter(filter).build()).get()));
    var fused = client.queryAsync(query().clearUsing().setQuery(fusion(Fusion.RRF))
        .addPrefetch(PrefetchQuery.newBuilder().setQuery(nearest(1, 0)).setUsing("dense").setLimit(3))
        .addPrefetch(PrefetchQuery.newBuilder().setQuery(nearest(List.of(1f), List.of(1))).setUsing("words"))
        .build()).get();
    expect(List.of(5, id(5)), List.of(fused.size(), fused.get(0).getId()));
    expect(true, Math.abs(fused.get(0).getScore() - 7.0 / 12) < 1e-6);
    var groups = client.queryGroupsAsync(QueryPointGroups.newBuilder().setCollectionName(NAME).setQuery(nearest(1, 0))
        .setUsing("dense").setGroupBy("color").setGroupSize(2).build()).get();
    expect(List.of("blue", "red"), groups.stream().map(group -> group.getId().getStringValue()).toList());
    expect(List.of(id(6), 6f, id(4), 4f), scores(groups.get(0).getHitsList()));
    var scroll = ScrollPoints.newBuilder().setCollectionName(NAME).setLimit(4);
    var first = client.scrollAsync(scroll.build()).get();
    var second = client.scrollAsync(scroll.setOffset(first.getNextPageOffset()).build()).get();
    expect(List.of(id(1), id(2), id(3), id(4)), first.getResultList().stream().map(RetrievedPoint::getId).toList());
    expect(List.of(id(5), id(6)), second.getResultList().stream().map(RetrievedPoint::getId).toList());
    expect(false, second.hasNextPageOffset());
    expect(3L, client.countAsync(NAME, RED, true).get());
  }

  static void update(QdrantClient client) throws Exception {
    client.setPayloadAsync(NAME, Map.of("color", value("green")), id(1), true, null, null).get();
    var hits = client.facetAsync(FacetCounts.newBuilder().setCollectionName(NAME).setKey("color").build()).get();
    expect(List.of("blue 3", "red 2", "green 1"),
        hits.stream().map(hit -> hit.getValue().getStringValue() + " " + hit.getCount()).toList());
    var vectors = PointVectors.newBuilder().setId(id(1)).setVectors(namedVectors(Map.of("dense", vector(9, 1))));
    client.updateVectorsAsync(NAME, List.of(vectors.build())).get();
    expect(List.of(id(1), 9f), scores(client.queryAsync(query().setLimit(1).build()).get()));
    var deletePoint = PointsUpdateOperation.DeletePoints.newBuilder().setPoints(only(2));
    var deleteColor = PointsUpdateOperation.DeletePayload.newBuilder().setPointsSelector(only(3)).addKeys("color");
    expect(2, client.batchUpdateAsync(NAME, List.of(PointsUpdateOperation.newBuilder().setDeletePoints(deletePoint).build(),
        PointsUpdateOperation.newBuilder().setDeletePayload(deleteColor).build())).get().size());
    expect(List.of(5L, 1L), List.of(client.countAsync(NAME).get(), client.countAsync(NAME, RED, true).get()));
  }

  public static void main(String[] arguments) throws Exception {
    try (var client = connect(System.getenv("API_KEY")); var stranger = connect("wrong")) {
      expect("1.19.", client.healthCheckAsync().get().getVersion().substring(0, 5));
      fill(client);
      read(client);
      update(client);

      // Aliases and snapshots
      client.createAliasAsync("food", NAME).get();
      expect(List.of("food"), client.listCollectionAliasesAsync(NAME).get());
      expect(5L, client.countAsync("food").get());
      client.deleteAliasAsync("food").get();
      var snapshot = client.createSnapshotAsync(NAME).get();
      expect(true, snapshot.getSize() > 0);
      expect(List.of(snapshot.getName()), client.listSnapshotAsync(NAME).get().stream().map(each -> each.getName()).toList());
      client.deleteSnapshotAsync(NAME, snapshot.getName()).get();
      expect(List.of(), client.listSnapshotAsync(NAME).get());

      // Errors
      expect(Status.Code.NOT_FOUND, code(client.countAsync("food")));
      expect(Status.Code.INVALID_ARGUMENT, code(client.queryAsync(query().setQuery(nearest(1, 2, 3)).build())));
      expect(Status.Code.ALREADY_EXISTS, code(client.createCollectionAsync(CREATE)));
      expect(Status.Code.UNAUTHENTICATED, code(stranger.listCollectionsAsync()));

      // Deletion
      client.deleteAsync(NAME, RED).get();
      expect(4L, client.countAsync(NAME).get());
      expect(true, client.deleteCollectionAsync(NAME).get().getResult());
      expect(false, client.collectionExistsAsync(NAME).get());
    }
  }
}
