#pragma once

#include "replay/analyses/explain/inputs/key_catalog.h"
#include "replay/analyses/explain/inquest/inquest.h"

namespace stopline::replay {

/// The inputs of the examined job. Each part is read once, at its first use. The inquest owns it; get it from
/// of().
class JobInputs {
  public:
    static Task<JobInputs*> of(Inquest& inquest);
    /// Returns null if the job has no file store.
    [[nodiscard]] const std::shared_ptr<const files::Store>& store() const { return m_store; }
    [[nodiscard]] const std::vector<InputFile>& files() const { return m_files; }
    Task<const KeyCatalog*> keys(Inquest& inquest);

  private:
    std::shared_ptr<const files::Store> m_store;
    std::vector<InputFile> m_files;
    std::optional<KeyCatalog> m_keys;
};

/// Returns the program and the arguments of rank 0.
[[nodiscard]] QStringList commandOfRank(const Inquest& inquest);
[[nodiscard]] QStringList commandOfRecordedRank(const RecordingFile& file);
/// Shows only the first lines of a long list.
void addInputFact(Inquest& inquest, const QString& text, const QStringList& lines = {},
                  const QStringList& commands = {});

} // namespace stopline::replay
