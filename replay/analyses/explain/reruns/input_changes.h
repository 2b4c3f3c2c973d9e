#pragma once

#include "replay/analyses/explain/inputs/input_files.h"

#include <map>
#include <set>

namespace stopline::replay {

/// The differences between the inputs of a bad and a good run. Only line ends do not count.
class InputChanges {
  public:
    using Selection = std::set<std::size_t>;
    struct Change {
        std::size_t file = 0;
        int line = 0; ///< It is 0 in a binary file.
        std::size_t offset = 0;
        std::string bad; ///< `bad` and `good` are empty if that run lacks the line.
        std::string good;
    };

    InputChanges(std::vector<InputFile> bad, std::vector<InputFile> good);

    [[nodiscard]] const std::vector<Change>& all() const { return m_changes; }
    /// Returns sentences about the files that were not compared.
    [[nodiscard]] const QStringList& gaps() const { return m_gaps; }
    /// Returns a text such as "case.in:9: dt = 0.5 (good run: dt = 0.1)".
    [[nodiscard]] QString text(std::size_t index) const;
    [[nodiscard]] explain::Step step(std::size_t index) const;
    /// Returns the bad run's files, with the good run's version of these changes.
    [[nodiscard]] std::map<QString, std::string> restoring(const Selection& selection) const;

  private:
    void compare(std::size_t file, const InputFile& good);
    void compareLines(std::size_t file, const std::string& good);
    [[nodiscard]] static QString remarkOn(const Change& change);

    std::vector<InputFile> m_files;
    std::vector<Change> m_changes; ///< The changes are in ascending order in each file.
    QStringList m_gaps;
};

} // namespace stopline::replay
