//! The scenario of ../README.md with Qdrant's client for Rust.

use ::qdrant_client::qdrant::points_update_operation::{DeletePayload, DeletePoints, Operation};
use ::qdrant_client::qdrant::vector_output::Vector as Output;
use ::qdrant_client::qdrant::*;
use ::qdrant_client::{Payload, Qdrant, QdrantError};
use serde_json::json;
use std::env::var;

const NAME: &str = "fruit";
const UUID: &str = "5c56c793-69f3-4fbf-87e6-c4bf54c28c26";
type Result<T = ()> = std::result::Result<T, QdrantError>;

fn connect(key: &str) -> Result<Qdrant> {
    Qdrant::from_url(&format!("http://127.0.0.1:{}", var("GRPC_PORT").unwrap())).api_key(key).build()
}

/// Returns the id of the n-th point.
fn id(n: u32) -> Option<PointId> {
    Some(if n == 6 { UUID.into() } else { u64::from(n).into() })
}

fn payload(n: u32) -> Payload {
    let color = if n % 2 == 1 { "red" } else { "blue" };
    json!({"n": n, "color": color, "more": {"tags": ["é", 0.5, true, null]}}).try_into().unwrap()
}

fn only(n: u32) -> PointsIdsList {
    PointsIdsList { ids: vec![id(n).unwrap()] }
}

fn red() -> Condition {
    Condition::matches("color", "red".to_string())
}

fn nearest() -> QueryPointsBuilder {
    QueryPointsBuilder::new(NAME).query(vec![1.0, 0.0]).using("dense")
}

fn scores(points: &[ScoredPoint]) -> Vec<(Option<PointId>, f32)> {
    points.iter().map(|point| (point.id.clone(), point.score)).collect()
}

fn code<T>(result: Result<T>) -> String {
    match result.err() {
        Some(QdrantError::ResponseError { status }) => format!("{:?}", status.code()),
        other => format!("{other:?}"),
    }
}

async fn count(client: &Qdrant, name: &str, conditions: &[Condition]) -> Result<u64> {
    let request = CountPointsBuilder::new(name).filter(Filter::must(conditions.to_vec()));
    Ok(client.count(request).await?.result.unwrap().count)
}

async fn create(client: &Qdrant) -> Result {
    let (mut dense, mut sparse) = (VectorsConfigBuilder::default(), SparseVectorsConfigBuilder::default());
    dense.add_named_vector_params("dense", VectorParamsBuilder::new(2, Distance::Dot));
    sparse.add_named_vector_params("words", SparseVectorParamsBuilder::default());
    let request = CreateCollectionBuilder::new(NAME).vectors_config(dense).sparse_vectors_config(sparse);
    assert!(client.create_collection(request).await?.result);
    Ok(())
}

async fn fill(client: &Qdrant) -> Result {
    client.create_field_index(CreateFieldIndexCollectionBuilder::new(NAME, "color", FieldType::Keyword)).await?;
    let points = Vec::from_iter((1..=6).map(|n| {
        let vectors = NamedVectors::default()
            .add_vector("dense", Vector::new_dense(vec![n as f32, 1.0]))
            .add_vector("words", Vector::new_sparse(vec![n % 2], vec![10.0 - n as f32]));
        PointStruct::new(id(n).unwrap(), vectors, payload(n))
    }));
    let done = client.upsert_points(UpsertPointsBuilder::new(NAME, points).wait(true)).await?;
    assert_eq!(done.result.unwrap().status(), UpdateStatus::Completed);
    let info = client.collection_info(NAME).await?.result.unwrap();
    assert_eq!((info.status(), info.points_count), (CollectionStatus::Green, Some(6)));
    assert_eq!(info.payload_schema["color"].data_type(), PayloadSchemaType::Keyword);
    assert!(info.config.unwrap().params.unwrap().sparse_vectors_config.unwrap().map.contains_key("words"));
    let got = client.get_points(GetPointsBuilder::new(NAME, [UUID.into(), 99.into()]).with_vectors(true)).await?.result;
    assert_eq!((got.len(), &got[0].id, Payload::from(got[0].payload.clone())), (1, &id(6), payload(6)));
    let vector = |name| got[0].vectors.as_ref().unwrap().get_vector_by_name(name).unwrap();
    assert_eq!(vector("dense"), Output::Dense(DenseVector { data: vec![6.0, 1.0] }));
    assert_eq!(vector("words"), Output::Sparse(SparseVector { indices: vec![0], values: vec![4.0] }));
    Ok(())
}

async fn read(client: &Qdrant) -> Result {
    let filter = Filter::must([red(), Condition::range("n", Range { lt: Some(5.0), ..Default::default() })]);
    assert_eq!(scores(&client.query(nearest().filter(filter)).await?.result), [(id(3), 3.0), (id(1), 1.0)]);
    let hybrid = QueryPointsBuilder::new(NAME)
        .add_prefetch(PrefetchQueryBuilder::default().query(vec![1.0, 0.0]).using("dense").limit(3u64))
        .add_prefetch(PrefetchQueryBuilder::default().query(Query::new_nearest([(1, 1.0)].as_slice())).using("words"))
        .query(Query::new_fusion(Fusion::Rrf));
    let fused = client.query(hybrid).await?.result;
    assert_eq!((fused.len(), &fused[0].id), (5, &id(5)));
    assert!((fused[0].score - 7.0 / 12.0).abs() < 1e-6);
    let request = QueryPointGroupsBuilder::new(NAME, "color").query(vec![1.0, 0.0]).using("dense").group_size(2u64);
    let groups = client.query_groups(request).await?.result.unwrap().groups;
    assert_eq!(groups[0].id.clone().unwrap().kind, Some(group_id::Kind::StringValue("blue".into())));
    let hits = Vec::from_iter(groups.iter().map(|group| scores(&group.hits)));
    assert_eq!(hits, [[(id(6), 6.0), (id(4), 4.0)], [(id(5), 5.0), (id(3), 3.0)]]);
    let first = client.scroll(ScrollPointsBuilder::new(NAME).limit(4)).await?;
    let second = client.scroll(ScrollPointsBuilder::new(NAME).offset(first.next_page_offset.unwrap())).await?;
    assert_eq!((first.result.len(), second.next_page_offset), (4, None));
    assert!(first.result.into_iter().chain(second.result).map(|point| point.id).eq((1..=6).map(id)));
    assert_eq!(count(client, NAME, &[red()]).await?, 3);
    Ok(())
}

async fn update(client: &Qdrant) -> Result {
    let green = Payload::try_from(json!({"color": "green"})).unwrap();
    client.set_payload(SetPayloadPointsBuilder::new(NAME, green).points_selector(only(1))).await?;
    let hits = client.facet(FacetCountsBuilder::new(NAME, "color")).await?.hits;
    let found = Vec::from_iter(hits.into_iter().map(|hit| (hit.value.unwrap().variant.unwrap(), hit.count)));
    let text = |value: &str| facet_value::Variant::StringValue(value.into());
    assert_eq!(found, [(text("blue"), 3), (text("red"), 2), (text("green"), 1)]);
    let vectors = Some(NamedVectors::default().add_vector("dense", Vector::new_dense(vec![9.0, 1.0])).into());
    client.update_vectors(UpdatePointVectorsBuilder::new(NAME, vec![PointVectors { id: id(1), vectors }])).await?;
    assert_eq!(scores(&client.query(nearest().limit(1)).await?.result), [(id(1), 9.0)]);
    let select = |n| Some(PointsSelector { points_selector_one_of: Some(only(n).into()) });
    let keys = vec!["color".into()];
    let operations = [
        Operation::DeletePoints(DeletePoints { points: select(2), ..Default::default() }),
        Operation::DeletePayload(DeletePayload { points_selector: select(3), keys, ..Default::default() }),
    ];
    let operations = operations.map(|each| PointsUpdateOperation { operation: Some(each) });
    assert_eq!(client.update_points_batch(UpdateBatchPointsBuilder::new(NAME, operations)).await?.result.len(), 2);
    assert_eq!((count(client, NAME, &[]).await?, count(client, NAME, &[red()]).await?), (5, 1));
    Ok(())
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result {
    let client = &connect(&var("API_KEY").unwrap())?;
    assert!(client.health_check().await?.version.starts_with("1.21."));
    create(client).await?;
    fill(client).await?;
    read(client).await?;
    update(client).await?;

    // Aliases and snapshots
    client.create_alias(CreateAliasBuilder::new(NAME, "food")).await?;
    assert_eq!(client.list_aliases().await?.aliases[0].alias_name, "food");
    assert_eq!(count(client, "food", &[]).await?, 5);
    client.delete_alias("food").await?;
    let snapshot = client.create_snapshot(NAME).await?.snapshot_description.unwrap();
    assert!(snapshot.size > 0);
    assert_eq!(client.list_snapshots(NAME).await?.snapshot_descriptions[0].name, snapshot.name);
    client.delete_snapshot(DeleteSnapshotRequestBuilder::new(NAME, snapshot.name)).await?;
    assert_eq!(client.list_snapshots(NAME).await?.snapshot_descriptions, []);

    // Errors
    assert_eq!(code(count(client, "food", &[]).await), "NotFound");
    assert_eq!(code(client.query(nearest().query(vec![1.0, 2.0, 3.0])).await), "InvalidArgument");
    assert_eq!(code(create(client).await), "AlreadyExists");
    assert_eq!(code(connect("wrong")?.list_collections().await), "Unauthenticated");

    // Deletion
    client.delete_points(DeletePointsBuilder::new(NAME).points(Filter::must([red()]))).await?;
    assert_eq!(count(client, NAME, &[]).await?, 4);
    assert!(client.delete_collection(NAME).await?.result);
    assert!(!client.collection_exists(NAME).await?);
    Ok(())
}
