#include "tests/simulation/regions.h"

#include <algorithm>

#include "tests/simulation/fiber.h"

namespace grape::simulation {

namespace repair = cluster::repair;
using base::Result;
using base::Status;
using cluster::Level;
using payload::PointId;

namespace {

constexpr uint64_t kPoints = 3, kJanitorPauseMs = 500, kJanitorTimeoutMs = 15'000;
constexpr uint64_t kLateMs = 9000;  // what a repair waits for, less the drift of clocks

}  // namespace

// Does what the gateway of a server does, for one request or one run of the janitor.
class Regions::Steps final : public repair::RegionSteps, public repair::TaskSteps {
  public:
    Steps(Regions& regions, Fiber& fiber, std::shared_ptr<Process> process, uint64_t timeout_ms)
        : regions_(regions), fiber_(fiber), process_(std::move(process)), timeout_ms_(timeout_ms) {}

    Status upsert(const repair::Targets& targets, uint64_t value);

    Result<repair::Located> look_for(const std::vector<PointId>& ids) override;
    Status touch(const repair::Targets& copies) override {
        return write(PointCommand::Kind::touch, parts_of(copies, 0));
    }
    Status write_again(const repair::Targets& points) override {
        ++regions_.counts_.rewrites;
        return write(PointCommand::Kind::put, parts_of(points, value_));
    }
    Result<repair::Located> erase(const repair::Located& copies) override;
    Result<std::shared_ptr<const cluster::Catalogue>> latest_catalogue() override;
    bool begin_round(int round) override;

    std::shared_ptr<const cluster::View> view() override {
        return std::make_shared<const cluster::View>(world().node(process_->id)->view());
    }
    repair::OwnTasks& own_tasks() override { return process_->tasks; }
    Status change_catalogue(const cluster::Command& command) override;
    Status delete_extra_copies(const std::string& collection, const Ids& ids) override;

  private:
    // By region and point: the argument of a PointCommand.
    using Parts = std::map<uint32_t, std::map<uint64_t, uint64_t>>;

    static Parts parts_of(const repair::Targets& targets, uint64_t argument);
    World& world() { return regions_.world_; }
    const std::vector<cluster::GroupId>& groups() {
        return world().catalogue()->collections.at(kPlaced).shards;
    }
    std::vector<cluster::Outcome> run(std::vector<cluster::Call> calls);
    // Returns the regions that have refused their parts.
    Result<std::set<uint32_t>> send(PointCommand::Kind kind, const Parts& parts);
    Status write(PointCommand::Kind kind, const Parts& parts);

    Regions& regions_;
    Fiber& fiber_;
    const std::shared_ptr<Process> process_;
    const uint64_t timeout_ms_;
    uint64_t value_ = 0, end_ms_ = 0;
};

Regions::Steps::Parts Regions::Steps::parts_of(const repair::Targets& targets, uint64_t argument) {
    Parts parts;
    for (const auto& [id, region] : targets) parts[region][id.as_number()] = argument;
    return parts;
}

// A thread of a busy server may continue much later.
std::vector<cluster::Outcome> Regions::Steps::run(std::vector<cluster::Call> calls) {
    std::vector<cluster::Outcome> outcomes(calls.size());
    size_t missing = calls.size();
    for (size_t i = 0; i < calls.size(); ++i) {
        calls[i].timeout_ms = timeout_ms_;
        world().call(process_->id, calls[i], [&, i, wake = fiber_.waker()](const auto& outcome) {
            outcomes[i] = outcome;
            if (--missing != 0 || world().starts_of(process_->id) != process_->start) return;
            world().after(process_->id, world().chance(30) ? world().between(0, 3000) : 0, wake);
        });
    }
    if (missing != 0) fiber_.wait();
    return outcomes;
}

Result<std::set<uint32_t>> Regions::Steps::send(PointCommand::Kind kind, const Parts& parts) {
    std::vector<cluster::Call> calls;
    for (const auto& [region, points] : parts)
        calls.push_back({0, groups().at(region), Level::quorum, point_request({kind, points})});
    std::set<uint32_t> refusing;
    auto part = parts.begin();
    for (const cluster::Outcome& each : run(std::move(calls))) {
        GRAPE_TRY(each.status);
        if (!point_reply(*each.result).is_applied) refusing.insert(part->first);
        ++part;
    }
    return refusing;
}

Status Regions::Steps::write(PointCommand::Kind kind, const Parts& parts) {
    GRAPE_ASSIGN(const std::set<uint32_t> refusing, send(kind, parts));
    return refusing.empty() ? Status() : Status::make_not_found("a point is missing");
}

Result<repair::Located> Regions::Steps::erase(const repair::Located& copies) {
    Parts parts;
    for (const auto& [id, versions] : copies) {
        for (const auto& [region, version] : versions) parts[region][id.as_number()] = version;
    }
    GRAPE_ASSIGN(const std::set<uint32_t> refusing, send(PointCommand::Kind::erase, parts));
    repair::Located erased = copies;
    for (auto& [id, versions] : erased)
        std::erase_if(versions, [&](const auto& each) { return refusing.contains(each.first); });
    return erased;
}

Result<repair::Located> Regions::Steps::look_for(const std::vector<PointId>& ids) {
    std::vector<cluster::Call> calls;
    for (const cluster::GroupId each : groups())
        calls.push_back({0, each, Level::linearizable, point_request({})});
    const std::vector<cluster::Outcome> outcomes = run(std::move(calls));
    repair::Located found;
    for (uint32_t region = 0; region < outcomes.size(); ++region) {
        GRAPE_TRY(outcomes[region].status);
        const Points points = point_reply(*outcomes[region].result).points;
        for (const PointId& id : ids) {
            repair::Versions& versions = found[id];
            if (const auto copy = points.find(id.as_number()); copy != points.end())
                versions[region] = copy->second.version;
        }
    }
    return found;
}

Result<std::shared_ptr<const cluster::Catalogue>> Regions::Steps::latest_catalogue() {
    const NodeId id = process_->id;
    GRAPE_TRY(
        run({{0, cluster::kMetadataGroup, Level::linearizable, nullptr, 0, 0, id}})[0].status);
    return world().node(id)->view().catalogue;
}

bool Regions::Steps::begin_round(int round) {
    if (round == 0) end_ms_ = world().now_ms() + timeout_ms_;
    if (round == 0) return true;
    world().after(process_->id, world().between(0, 2u << std::min(round, 8)), fiber_.waker());
    fiber_.wait();
    return world().now_ms() < end_ms_;
}

Status Regions::Steps::change_catalogue(const cluster::Command& command) {
    const cluster::Outcome outcome =
        run({{0, cluster::kMetadataGroup, Level::quorum, cluster::encode_command(command)}})[0];
    return outcome.status.ok() ? cluster::decode_status(*outcome.result) : outcome.status;
}

Status Regions::Steps::delete_extra_copies(const std::string&, const Ids& ids) {
    Parts empty;
    for (uint32_t region = 0; region < groups().size(); ++region) empty[region];
    GRAPE_TRY(write(PointCommand::Kind::put, empty));
    std::vector<PointId> all;
    for (uint64_t point = 0; point < kPoints; ++point) all.push_back(PointId::number(point));
    GRAPE_ASSIGN(const uint64_t count, repair::keep_first_copies(*this, ids.value_or(all)));
    regions_.counts_.repaired_points += count;
    return {};
}

Status Regions::Steps::upsert(const repair::Targets& targets, uint64_t value) {
    const std::string name = kPlaced;
    value_ = value;
    regions_.begin_ms_[value] = world().now_ms();
    GRAPE_ASSIGN(const auto catalogue, latest_catalogue());
    std::vector<PointId> ids;
    for (const auto& [id, region] : targets) ids.push_back(id);
    GRAPE_ASSIGN(repair::Located noted, look_for(ids));
    repair::OwnTasks::Ticket ticket = own_tasks().share(*catalogue, name);
    if (ticket == nullptr) {
        ticket = own_tasks().add(value << 32, name);
        GRAPE_TRY(change_catalogue(cluster::SetTask{*ticket, {process_->id, name}}));
    }
    regions_.unsettled_[value] = {*ticket, targets, process_};
    Status done = write(PointCommand::Kind::put, parts_of(targets, value));
    if (done.ok()) {
        done = repair::delete_old_copies(*this,
                                         {name, std::move(noted), targets, world().chance(300)});
    }
    if (done.ok()) regions_.unsettled_.erase(value);
    if (!done.ok()) own_tasks().fail(ticket, ids);
    return done;
}

Regions::Regions(World& world, Counts& counts, uint64_t restore_silence_ms)
    : world_(world), counts_(counts), restore_silence_ms_(restore_silence_ms) {
    world.oracle.observer = [this](cluster::GroupId group, const ShardData& data) {
        note_applied(group, data.points);
    };
    run_janitors();
}

std::shared_ptr<Regions::Process> Regions::process_of(NodeId id) {
    std::shared_ptr<Process>& process = processes_[id];
    if (process == nullptr || process->start != world_.starts_of(id)) {
        const auto now_ms = [&world = world_] { return world.now_ms(); };
        process = std::make_shared<Process>(id, world_.starts_of(id), now_ms);
    }
    return process;
}

// Later upserts and repairs would hide a forgotten copy before the end of the run.
void Regions::check_extra_copies() {
    std::erase_if(unsettled_, [this](const auto& each) {
        const Process& process = *each.second.process;
        const bool is_alive =
            world_.node(process.id) != nullptr && process.start == world_.starts_of(process.id);
        return !world_.catalogue()->tasks.contains(each.second.task) &&
               !(is_alive && process.tasks.contains(each.second.task));
    });
    for (const uint64_t point : written_) {
        const auto has_point = [point](const auto& each) {
            return each.second.targets.contains(PointId::number(point));
        };
        require(values_of(point).size() == 1 || written_late_.contains(point) ||
                    std::ranges::any_of(unsettled_, has_point),
                "point ", point, " is in several regions, and no task is left to repair it");
    }
}

void Regions::run_janitors() {
    if (has_finished_) return;
    check_extra_copies();
    world_.after(0, kJanitorPauseMs, [this] { run_janitors(); });
    for (const NodeId id : world_.machines()) {
        if (world_.node(id) == nullptr) continue;
        const std::shared_ptr<Process> process = process_of(id);
        if (std::exchange(process->is_cleaning, true)) continue;
        const auto clean_up = [this, process](Fiber& fiber) {
            Steps steps(*this, fiber, process, kJanitorTimeoutMs);
            static_cast<void>(
                repair::clean_up(steps, process->times, restore_silence_ms_));  // it is repeated
            process->is_cleaning = false;
        };
        world_.after(id, world_.between(0, 100), [clean_up] { Fiber::start(clean_up); });
    }
}

void Regions::upsert(NodeId id) {
    const cluster::Collection* collection = world_.catalogue()->find_collection(kPlaced);
    if (collection == nullptr || world_.node(id) == nullptr) return;
    repair::Targets targets;
    do {
        targets[PointId::number(world_.between(0, kPoints - 1))] =
            static_cast<uint32_t>(world_.between(0, collection->shards.size() - 1));
    } while (world_.chance(500));
    const auto run = [this, targets, process = process_of(id), older = acknowledged_,
                      running = running_](Fiber& fiber) {
        const uint64_t value = ++last_value_;
        Steps steps(*this, fiber, process, world_.chance(300) ? world_.between(10, 500) : 10'000);
        if (!steps.upsert(targets, value).ok()) return;
        ++counts_.placed_upserts;
        for (const auto& [each, region] : targets) {
            const uint64_t point = each.as_number();
            acknowledged_[point].insert(value);
            for (const uint64_t kept : values_of(point)) {
                require(!older.contains(point) || !older.at(point).contains(kept), "point ", point,
                        " has a copy from before an acknowledged upsert");
            }
        }
    };
    world_.after(id, 0, [run] { Fiber::start(run); });
}

std::vector<uint64_t> Regions::values_of(uint64_t point) const {
    std::vector<uint64_t> values;
    for (const auto& [group, points] : shards_) {
        if (points.contains(point)) values.push_back(points.at(point).value);
    }
    return values;
}

void Regions::note_applied(cluster::GroupId group, const Points& points) {
    const Points before = std::exchange(shards_[group], points);
    for (const auto& [point, copy] : points) {
        const bool is_new = !before.contains(point) || before.at(point).value != copy.value;
        if (is_new && world_.now_ms() >= begin_ms_.at(copy.value) + kLateMs)
            written_late_.insert(point);
    }
    std::erase_if(written_late_, [this](uint64_t point) { return values_of(point).size() == 1; });
    for (const auto& [point, copy] : points) written_.insert(point);
    for (const uint64_t point : written_)
        require(!values_of(point).empty(), "point ", point, " has lost its last copy");
}

std::string Regions::unfinished() const {
    if (running_.use_count() > 1) return "an upsert has not ended";
    return world_.catalogue()->tasks.empty() ? "" : "a task has not ended";
}

void Regions::finish() {
    has_finished_ = true;
    world_.oracle.observer = nullptr;
    for (const uint64_t point : written_)
        require(values_of(point).size() == 1, "point ", point, " has stayed in several regions");
}

}  // namespace grape::simulation
