#pragma once

#include "replay/analyses/explain/inputs/input_files.h"

#include <map>
#include <set>

namespace stopline::source {
struct Statement;
}

namespace stopline::replay {

/// Compares the keys of the input with those in the program's sources: the words in strings and namelists.
/// Case does not count. JobInputs owns it.
class KeyCatalog {
  public:
    struct Key {
        std::string name; ///< The name as the source spells it.
        SourceLocation location;
        std::set<std::string> variables = {}; ///< The variables that its statement or the next one names.
    };
    struct UnknownKey {
        std::size_t file = 0;
        int line = 0;
        std::size_t offset = 0;
        std::string name;
        std::optional<Key> similar = {}; ///< A similar key that the input lacks.
    };

    /// Reads the disk: keep it off the window's thread.
    KeyCatalog(const std::vector<InputFile>& inputs, const std::vector<std::string>& sources);

    /// The keys that have a similar key come first.
    [[nodiscard]] const std::vector<UnknownKey>& unknownKeys() const { return m_unknown; }
    /// These two give a key that the input lacks, or null.
    [[nodiscard]] const Key* unsetKeyAt(const SourceLocation& statement) const;
    [[nodiscard]] const Key* unsetKeyOf(const std::string& variable) const;
    /// Returns the key for "run%dt", if the input sets only other components of the namelist's member `run`.
    [[nodiscard]] std::optional<Key> unsetComponent(const std::string& variable) const;
    /// Returns a text such as "r1 = 30.0 (solver.f90:19)" for each key that the input lacks, and whose
    /// default is a real number other than 0.
    [[nodiscard]] QStringList realDefaults() const;
    [[nodiscard]] bool isInSources(const std::string& word) const { return m_sourceWords.contains(word); }

  private:
    void addSource(const std::string& path);
    void addConstants(const source::Statement& statement, const std::vector<Key>& keys, const QString& file);
    void addUnknownKeys(const InputFile& input, std::size_t index);
    [[nodiscard]] std::optional<Key> similarTo(const std::string& name) const;

    std::set<std::string> m_inputWords;
    std::set<std::string> m_sourceWords;
    std::set<std::string> m_quotedWords;
    std::set<std::string> m_setVariables; ///< The variables of the keys that the input has.
    /// It is indexed by variable or key.
    std::multimap<std::string, std::pair<QString, SourceLocation>> m_constants;
    std::map<std::string, SourceLocation> m_given;
    std::vector<Key> m_unset;
    std::vector<UnknownKey> m_unknown;
};

} // namespace stopline::replay
