// What the debug information says about the memory that a rank's check records name. A recording stores it
// at the end of the rank's value log, so that its findings outlast a rebuild of the program.
#pragma once

#include "gdbmi/debuginfo/variables.h"

#include <QByteArray>

#include <memory>
#include <optional>
#include <set>

namespace stopline::replay {

struct PlaceFacts {
    std::vector<debuginfo::ProgramVariable> variables;
    std::optional<debuginfo::WrittenCall> call;
    std::set<std::string> words; ///< The words of the C or C++ statement in a pointer's frame.
};

/// Keeps the files that it has read, so one reader should serve all ranks. Its calls can take seconds.
class PlaceReader {
  public:
    PlaceReader();
    ~PlaceReader();
    PlaceReader(const PlaceReader&) = delete;
    PlaceReader& operator=(const PlaceReader&) = delete;

    /// Returns an entry for each Buffer and Place record of a value log. An entry is empty if the log does
    /// not store it, and the record's program or library has changed.
    [[nodiscard]] std::vector<std::optional<PlaceFacts>> factsOf(const QByteArray& values);
    /// Returns the log with those facts stored in it.
    [[nodiscard]] std::string withFacts(const QByteArray& values);

  private:
    struct Files;
    std::unique_ptr<Files> m_files;
};

} // namespace stopline::replay
