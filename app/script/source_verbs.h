#pragma once

#include "app/script/source_finder.h"
#include "app/script/verb_context.h"

namespace stopline::app {

/// The absolute path of the launched program, or empty if it is not found.
[[nodiscard]] QString programPath(const replay::LaunchSpec& launch);

/// The verbs list, sources and sourcemap.
class SourceVerbs {
  public:
    explicit SourceVerbs(bool useSettings) : m_finder(useSettings) {}
    /// Nothing if the line has another verb.
    std::optional<Status> perform(const VerbContext& context);
    /// Numbered lines around a location. Empty if the file is not found or is too short.
    [[nodiscard]] QStringList excerpt(const replay::Session& session, const replay::SourceLocation& location,
                                      int around);

  private:
    Status list(const VerbContext& context);
    Result<QVector<replay::SourceLocation>> search(const VerbContext& context, const QString& pattern);

    SourceFinder m_finder;
    QVector<replay::SourceLocation> m_index;
    std::uint32_t m_indexedLaunch = 0;
};

} // namespace stopline::app
