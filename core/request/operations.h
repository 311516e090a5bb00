// Generated from schema/request.fbs by tools/generate/messages.py. Do not edit.
#pragma once

#include "core/request/messages.h"
#include "core/request/operation.h"

namespace grape::request {

struct RequestBody
    : std::variant<CreateCollection, UpdateCollection, DeleteCollection, GetCollection,
                   GetCollections, CollectionExists, UpdateAliases, GetAliases, UpsertPoints,
                   DeletePoints, UpdateVectors, DeleteVectors, SetPayload, OverwritePayload,
                   DeletePayload, ClearPayload, BatchUpdate, GetPoints, ScrollPoints, CountPoints,
                   QueryPoints, QueryBatch, FacetPoints, ExplainQuery, CreateFieldIndex,
                   DeleteFieldIndex, DatabaseInfo, Flush, Optimize, PauseBackground,
                   ResumeBackground, VerifyDatabase, BeginTransaction, CommitTransaction,
                   RollbackTransaction, SetSavepoint, RollbackToSavepoint, QueryGroups,
                   SearchMatrix, CreateVectorName, DeleteVectorName, GetChanges, EraseDeleted,
                   RenameCollection, FacetNumbers, FindPairs, CopyCollection> {
    GRAPE_DECLARE_VARIANT(RequestBody);
};

// In the order of RequestBody.
inline constexpr Operation kOperations[] = {
    {"create_collection", Kind::settings, Permission::manage},
    {"update_collection", Kind::settings, Permission::manage},
    {"delete_collection", Kind::settings, Permission::manage},
    {"get_collection", Kind::read, Permission::read},
    {"get_collections", Kind::read, Permission::any_key},
    {"collection_exists", Kind::read, Permission::read},
    {"update_aliases", Kind::settings, Permission::manage},
    {"get_collection_aliases", Kind::read, Permission::read},
    {"upsert_points", Kind::points, Permission::write_points},
    {"delete_points", Kind::points, Permission::write_points},
    {"update_vectors", Kind::points, Permission::write_points},
    {"delete_vectors", Kind::points, Permission::write_points},
    {"set_payload", Kind::points, Permission::write_points},
    {"overwrite_payload", Kind::points, Permission::write_points},
    {"delete_payload", Kind::points, Permission::write_points},
    {"clear_payload", Kind::points, Permission::write_points},
    {"batch_update", Kind::points, Permission::write_points},
    {"get_points", Kind::read, Permission::read},
    {"scroll_points", Kind::read, Permission::read},
    {"count_points", Kind::read, Permission::read},
    {"query_points", Kind::search, Permission::read},
    {"query_batch_points", Kind::search, Permission::read},
    {"facet", Kind::read, Permission::read},
    {"explain", Kind::read, Permission::read},
    {"create_field_index", Kind::settings, Permission::write},
    {"delete_field_index", Kind::settings, Permission::write},
    {"database_info", Kind::read, Permission::read_all},
    {"flush", Kind::maintenance, Permission::manage},
    {"optimize", Kind::maintenance, Permission::manage},
    {"pause_background", Kind::maintenance, Permission::manage},
    {"resume_background", Kind::maintenance, Permission::manage},
    {"verify", Kind::check, Permission::manage},
    {"begin_transaction", Kind::transaction, Permission::manage},
    {"commit_transaction", Kind::commit, Permission::manage},
    {"rollback_transaction", Kind::transaction, Permission::manage},
    {"set_savepoint", Kind::transaction, Permission::manage},
    {"rollback_to_savepoint", Kind::transaction, Permission::manage},
    {"query_points_groups", Kind::search, Permission::read},
    {"search_matrix_pairs", Kind::search, Permission::read},
    {"create_vector_name", Kind::settings, Permission::write},
    {"delete_vector_name", Kind::settings, Permission::write},
    {"get_changes", Kind::read, Permission::read},
    {"erase_deleted", Kind::maintenance, Permission::manage},
    {"rename_collection", Kind::settings, Permission::manage},
    {"facet_numbers", Kind::read, Permission::read},
    {"find_pairs", Kind::search, Permission::read},
    {"copy_collection", Kind::settings, Permission::manage},
};

}  // namespace grape::request
