// Relates the source of a bad run to that of a good run, which may come from another version of the program.
#pragma once

#include "replay/model/source_versions/source_text.h"
#include "replay/protocol/path_protocol.h"

#include <array>
#include <functional>

namespace stopline::parting {

enum class Run : std::uint8_t { Bad, Good };
inline constexpr std::array kRuns{Run::Bad, Run::Good};
[[nodiscard]] constexpr Run otherThan(Run run) {
    return run == Run::Bad ? Run::Good : Run::Bad;
}

/// One value for each run.
template <typename T>
struct Both {
    T bad = {};
    T good = {};
    [[nodiscard]] T& operator[](Run run) { return run == Run::Bad ? bad : good; }
    [[nodiscard]] const T& operator[](Run run) const { return run == Run::Bad ? bad : good; }
};

/// A statement of one version, with its counterpart in the other.
struct Statement {
    enum class State : std::uint8_t {
        Unknown, ///< A source is missing, so it is taken to have the same lines.
        Same,
        Edited,
        Alone, ///< The other version has no such statement.
    };
    Run run = Run::Bad;
    State state = State::Unknown;
    Both<seek::LineRange> lines = {};
    Both<QString> text = {};

    [[nodiscard]] bool isChanged() const { return state >= State::Edited; }
    [[nodiscard]] const seek::LineRange& own() const { return lines[run]; }
    [[nodiscard]] const seek::LineRange& other() const { return lines[otherThan(run)]; }
};

/// Matches the statements of the two programs. It reads a file through the Reader when it is first needed, so
/// whatever the Reader refers to must outlive it.
class SourceVersions {
  public:
    /// Returns the text from which a run's program was built, if that is known.
    using Reader = std::function<std::optional<QString>(Run, const std::string& file)>;

    SourceVersions(const Both<std::vector<std::string>>& files, Reader reader);

    [[nodiscard]] Statement at(Run run, const std::string& file, int line);
    [[nodiscard]] bool correspond(const seek::SourceFrame& bad, const seek::SourceFrame& good);
    [[nodiscard]] bool correspond(const seek::SourceStack& bad, const seek::SourceStack& good);
    /// Returns the statements that differ. An edited statement is listed once.
    [[nodiscard]] std::vector<Statement> changes();

  private:
    struct Counterpart {
        Statement::State state = Statement::State::Alone;
        std::size_t index = 0;
    };
    struct File {
        Both<std::string> path;
        bool isRead = false;
        Both<std::optional<SourceText>> text = {};
        Both<std::vector<Counterpart>> counterparts = {};
    };

    void pairLeftovers(Both<std::vector<std::string>> files);
    void addFile(const std::string& bad, const std::string& good);
    void read(File& file);
    static void forgiveRenames(File& file);
    /// Pairs the statements between two equal ones.
    static void pairEdited(File& file, Both<std::size_t> from, Both<std::size_t> to);
    [[nodiscard]] static Statement describe(const File& file, Run run, std::size_t index);

    Reader m_reader;
    std::vector<File> m_files;
    Both<std::map<std::string, std::size_t>> m_numbers;
};

} // namespace stopline::parting
