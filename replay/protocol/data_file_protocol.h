// stopline-files reads one Request about binary files from standard input, and prints an Answer. See
// resources/docs/internals/output-files.md.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace stopline::data_files {

/// The relation of the good run's file to the real one.
enum class Extent : std::uint8_t {
    Whole,
    Created,  ///< its zeros and its end can stand for older contents
    Updated,  ///< Like Created, for a file that existed before the run.
    Appended, ///< it is the real one's end, and can begin with a hole
};

/// A file can state how many ranks have written it. A count is zero if it is unknown.
struct RankCounts {
    int good = 0;
    int bad = 0;

    [[nodiscard]] bool are(double inGood, double inBad) const {
        return good != 0 && inGood == good && inBad == bad;
    }
    auto fields() { return std::tie(good, bad); }
};

struct Element {
    enum class Type : std::uint8_t { None, Integer, Float, Double };
    Type type = Type::None;
    std::string name = {};    ///< "temp[3,10,7]"; empty in a raw file
    std::uint64_t offset = 0; ///< in a raw file
    double value = 0;
    double before = 0; ///< This and `after` are the neighbouring values.
    double after = 0;
    std::uint64_t arrayLength = 0;

    [[nodiscard]] bool isReal() const { return type >= Type::Float; }
    auto fields() { return std::tie(type, name, offset, value, before, after, arrayLength); }
};

/// A recorded write has given the bytes at `offset` of a raw file this type. It is assumed to hold up to the
/// next run. None means that the write tells no floating-point type.
struct RawRun {
    std::uint64_t offset = 0;
    Element::Type type = Element::Type::None;
    auto fields() { return std::tie(offset, type); }
};

/// One byte of a raw file, with enough of its surroundings to recognise the write that has made it.
struct RawSpot {
    std::uint64_t offset = 0;
    std::string before = {};
    std::string rest = {}; ///< It begins with the byte. It is empty if there is no such spot.
    std::uint64_t fileBytes = 0;
    auto fields() { return std::tie(offset, before, rest, fileBytes); }
};

struct Request {
    enum class Kind : std::uint8_t { Compare, FindNan, Read, Measure };
    Kind kind = Kind::Compare;
    std::string path = {};
    // These are for Compare.
    std::string good = {};
    /// Versions of the good file with other clock readings and seeds.
    std::vector<std::string> variants = {};
    Extent extent = Extent::Whole;
    bool sameLayout = true;
    double relative = 0;
    double absolute = 0;
    RankCounts ranks = {};
    bool canVary = true; ///< If it is false, no variant will ever show which values come from clocks.
    // These are for Read. The variables of a raw file are `double` and `float`, or `double@BYTE` without
    // indices.
    std::string variable = {};
    std::vector<std::uint64_t> indices = {};
    /// For Compare, in ascending order. The bytes before the first run have no type.
    std::vector<RawRun> runs = {};
    auto fields() {
        return std::tie(kind, path, good, variants, extent, sameLayout, relative, absolute, ranks, canVary,
                        variable, indices, runs);
    }
};

struct Answer {
    Element element = {};
    std::string gap = {}; ///< why the file or a part of it was left out
    // These answer Compare.
    double goodValue = 0;
    std::string mismatch = {};   ///< a difference of structure: "lacks the variable temp"
    std::uint64_t firstByte = 0; ///< The first byte that differs in a raw file.
    std::uint64_t differing = 0;
    std::uint64_t agreeing = 0;
    std::uint64_t varying = 0;
    std::string doubt = {};          ///< a difference that may be harmless
    std::vector<Element> means = {}; ///< of Measure: the mean magnitude of each floating-point variable
    RawSpot untyped = {};            ///< The first difference in a raw file that a further run could explain.
    auto fields() {
        return std::tie(element, gap, goodValue, mismatch, firstByte, differing, agreeing, varying, doubt,
                        means, untyped);
    }
};

} // namespace stopline::data_files
