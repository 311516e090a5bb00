// The estimates of lists and the order of a tournament, compared with exact values.
#include "core/index/cells/scanner.h"

#include <gtest/gtest.h>

#include <deque>
#include <numeric>
#include <random>

#include "core/index/cells/tournament.h"

namespace grape::index::cells {
namespace {

// Lists of any length, whose centres lie far from their origins, share batches.
TEST(Scanner, gives_each_entry_its_item_and_rarely_a_least_value_above_the_true_one) {
    std::mt19937 random(1);
    std::normal_distribution<float> normal;
    for (const auto& [dim, by_product] :
         {std::pair(9U, false), {100, true}, {100, false}, {270, false}, {2300, true}}) {
        const Space space({vector::Datatype::f32, vector::Distance::euclid, dim});
        const ListLayout layout = ListLayout::of_vectors(dim);
        const auto near = [&](std::vector<float> values, float width) {
            for (float& value : values) value += width * normal(random);
            return values;
        };
        const std::vector<float> zeros(dim), origins[] = {near(zeros, 5), near(zeros, 5)};
        Scanner scanner(space, by_product);
        const std::vector<float> query = scanner.point().values = near(origins[0], 2);
        scanner.start();
        std::vector<Estimate> found;
        scanner.collect(found, HUGE_VAL, 3);
        EntryEncoder encoder(space, layout);
        std::deque<OwnList> lists;
        std::vector<Estimate> wanted;
        for (uint32_t number = 0; number < 40; ++number) {
            const std::vector<float>& origin = origins[number / 7 % 2];
            const std::vector<float> centre = near(origin, 2);
            const size_t count = 1 + (random() % 150 >> number % 6);
            std::vector<uint8_t> bytes(count * layout.loose_bytes());
            std::vector<const uint8_t*> loose;
            std::vector<uint32_t> chosen;
            for (uint32_t i = 0; i < count; ++i) {
                const Point point{near(centre, 1)};
                const auto item = static_cast<uint32_t>(random());
                encoder.encode(point, bytes_of(centre.data()), bytes_of(origin.data()), item,
                               &bytes[i * layout.loose_bytes()]);
                loose.push_back(&bytes[i * layout.loose_bytes()]);
                if (number % 2 != 0 && random() % 3 == 0) continue;
                chosen.push_back(i);
                const float value = by_product
                                        ? -2 * space.product(query.data(), point.values.data())
                                        : space.squared_distance(query.data(), point.values.data());
                wanted.push_back({.likely = value, .item = item, .list = number});
            }
            const OwnList& own =
                lists.emplace_back(make_list(space, layout, bytes_of(centre.data()), loose, count));
            const CodeList list{layout, own.facts, own.bytes.data(), bytes_of(origin.data())};
            scanner.begin(list, scanner.centre_of(list), number);
            if (number % 2 == 0) scanner.add_first(list.facts.count);
            if (number % 2 != 0) scanner.add_some(chosen);
        }
        scanner.flush();
        ASSERT_EQ(found.size(), wanted.size());
        size_t too_high = 0, above = 0, far_below = 0;
        for (size_t i = 0; i < found.size(); ++i) {
            ASSERT_EQ(found[i].item, wanted[i].item);
            ASSERT_EQ(found[i].list, wanted[i].list);
            too_high += found[i].least > wanted[i].likely ? 1 : 0;
            above += found[i].likely > wanted[i].likely ? 1 : 0;
            const float margin = found[i].likely - found[i].least;
            far_below += wanted[i].likely - found[i].likely > margin / 4 ? 1 : 0;
        }
        SCOPED_TRACE(dim);
        EXPECT_LE(too_high, found.size() / 100);
        EXPECT_NEAR(static_cast<double>(above) / static_cast<double>(found.size()), 0.5, 0.12);
        EXPECT_GE(far_below, found.size() / 20) << "the margins are too wide";
    }
}

// Returns 0.7 times a random vector at a right angle to the query, which is as long and has zeros
// in the same places, plus `share` times the query.
std::vector<float> around(const Space& space, const std::vector<float>& query, float share,
                          std::mt19937& random) {
    std::normal_distribution<float> normal;
    std::vector<float> out = query;
    for (float& value : out) value = value == 0 ? 0 : normal(random);
    const float squares = space.product(query.data(), query.data());
    const float along = space.product(query.data(), out.data()) / squares;
    for (size_t d = 0; d < out.size(); ++d) out[d] -= along * query[d];
    const float times = 0.7F * std::sqrt(squares / space.product(out.data(), out.data()));
    for (size_t d = 0; d < out.size(); ++d) out[d] = times * out[d] + share * query[d];
    return out;
}

// Every tenth point lies just within the bound. The rotation spreads a part of the dimensions a
// little unevenly, most of all with 832.
void expect_screen_to_keep_near_points(uint32_t dim, uint32_t first, uint32_t end,
                                       bool by_product) {
    constexpr uint32_t kCount = 2001;
    std::mt19937 random(dim + first);
    std::normal_distribution<float> normal;
    const Space space({vector::Datatype::f32, vector::Distance::euclid, dim});
    const ListLayout layout = ListLayout::of_vectors(dim);
    std::vector<float> query(dim), centre(dim, 0.01F);
    for (uint32_t d = first; d < end; ++d) query[d] = normal(random);
    EntryEncoder encoder(space, layout);
    std::vector<uint8_t> bytes(kCount * layout.loose_bytes());
    std::vector<const uint8_t*> loose;
    Point point;
    for (uint32_t i = 0; i < kCount; ++i) {
        space.point_of_query(around(space, query, i % 10 == 0 ? 1 : 0, random).data(), point);
        loose.push_back(&bytes[i * layout.loose_bytes()]);
        encoder.encode(point, bytes_of(centre.data()), bytes_of(centre.data()), i,
                       &bytes[i * layout.loose_bytes()]);
    }
    const OwnList own = make_list(space, layout, bytes_of(centre.data()), loose, kCount);
    const CodeList list{layout, own.facts, own.bytes.data(), own.bytes.data()};
    Scanner scanner(space, by_product);
    space.point_of_query(query.data(), scanner.point());
    scanner.start();
    std::vector<Estimate> found;
    const double squares = space.product(query.data(), query.data());
    scanner.collect(found, (by_product ? -2 : 0.49) * squares, 2.8F);
    scanner.begin(list, scanner.centre_of(list));
    scanner.add_screened(kCount);
    scanner.flush();
    EXPECT_TRUE(std::ranges::all_of(found, [](auto each) { return each.item % 10 == 0; }));
    EXPECT_NEAR(static_cast<double>(found.size()), 199, 2) << dim << " " << first << " " << end;
}

TEST(Scanner, screens_out_hardly_any_entry_within_the_bound) {
    for (const uint32_t dim : {96U, 100U, 128U, 160U, 200U, 256U, 300U, 384U, 391U, 832U}) {
        expect_screen_to_keep_near_points(dim, 0, dim, false);
        expect_screen_to_keep_near_points(dim, 0, dim / 3, true);
        expect_screen_to_keep_near_points(dim, dim - dim / 3, dim, false);
    }
}

TEST(Tournament, gives_the_lowest_value_that_was_added_and_not_taken) {
    std::mt19937 random(2);
    Tournament tournament;
    for (const size_t capacity : {1U, 16U, 17U, 256U, 300U, 5000U}) {
        tournament.reset(capacity);
        std::vector<float> values;
        std::vector<bool> is_taken(capacity);
        for (size_t taken = 0; taken < capacity; ++taken) {
            const size_t before = values.size();
            for (size_t more = random() % 40 + (taken == before ? 1 : 0);
                 more != 0 && values.size() < capacity; --more)
                values.push_back(random() % 50 == 0 ? NAN : static_cast<float>(random() % 41) - 20);
            tournament.add(std::span(values).subspan(before));
            ASSERT_EQ(tournament.size(), values.size() - taken);
            const size_t place = tournament.take();
            ASSERT_TRUE(place < values.size() && !is_taken[place]);
            is_taken[place] = true;
            for (size_t i = 0; i < values.size(); ++i)
                ASSERT_TRUE(is_taken[i] || std::isnan(values[i]) || values[i] >= values[place]);
        }
    }
}

}  // namespace
}  // namespace grape::index::cells
