#include "net/cluster/tasks.h"

#include <algorithm>

#include "core/base/check.h"

namespace grape::net::cluster {

using base::Status;

namespace {

Status replace_collection(Catalogue& catalogue, const std::string& name, Collection staged,
                          const FinishRestore& command) {
    if (catalogue.aliases.contains(name))
        return Status::make_exists("collection_name: '", name, "' has become an alias");
    erase_collection(catalogue, name);
    for (const GroupId each : staged.shards) catalogue.shards.at(each).collection = name;
    catalogue.collections[name] = std::move(staged);
    for (const std::string& alias : command.aliases) {
        if (!catalogue.collections.contains(alias)) catalogue.aliases.try_emplace(alias, name);
    }
    return {};
}

Status replace_shard(Catalogue& catalogue, const std::string& name, const Collection& staged,
                     const FinishRestore& command) {
    const Shard* old = catalogue.find_shard(command.shard);
    if (old == nullptr || old->collection != name || old->is_splitting() ||
        old->splits != command.splits || staged.shards.size() != 1)
        return Status::make_conflict(
            "shard_id: the shard was split, restored or deleted meanwhile");
    Shard& shard = catalogue.shards.at(staged.shards.front());
    GRAPE_DCHECK(shard.splits == 0 && !shard.is_splitting());
    shard.collection = name;
    shard.first_slot = old->first_slot;
    shard.number = old->number;
    shard.key = old->key;
    shard.root_first_slot = old->root_first_slot;
    shard.root_end_slot = old->root_end_slot;
    shard.seeds = {staged.seed};
    shard.predecessors = old->predecessors;
    shard.predecessors.push_back(command.shard);
    std::ranges::replace(catalogue.collections.at(name).shards, command.shard,
                         staged.shards.front());
    catalogue.shards.erase(command.shard);
    return {};
}

}  // namespace

void erase_collection(Catalogue& catalogue, const std::string& name) {
    GRAPE_DCHECK(!name.empty());  // that of the metadata group
    std::erase_if(catalogue.shards,
                  [&](const auto& each) { return each.second.collection == name; });
    std::erase_if(catalogue.tasks,
                  [&](const auto& each) { return each.second.collection == name; });
    catalogue.collections.erase(name);
}

Status run(Catalogue& catalogue, const SetTask& command) {
    const std::string& name = command.task.collection;
    if (!is_staged(name) && !catalogue.collections.contains(name))
        return Catalogue().resolve(name).status();
    catalogue.tasks[command.key] = command.task;
    return {};
}

Status run(Catalogue& catalogue, const EndTask& command) {
    const auto ended = catalogue.tasks.extract(command.key);
    if (ended.empty()) return {};
    const Task& task = ended.mapped();
    if (is_staged(task.collection)) {
        erase_collection(catalogue, task.collection);
    } else if (task.is_abandoned) {
        ++catalogue.collections.at(task.collection).repairs;
    }
    return {};
}

Status run(Catalogue& catalogue, const FinishRestore& command) {
    const auto ended = catalogue.tasks.extract(command.key);
    const std::string staged_name = ended.empty() ? "" : ended.mapped().collection;
    auto staged = catalogue.collections.extract(staged_name);
    if (staged.empty() || !is_staged(staged_name))
        return Status::make_conflict("the restore was taken back, because its node was silent");
    const std::string name = name_in_shards(staged_name);
    return command.shard == 0
               ? replace_collection(catalogue, name, std::move(staged.mapped()), command)
               : replace_shard(catalogue, name, staged.mapped(), command);
}

}  // namespace grape::net::cluster
