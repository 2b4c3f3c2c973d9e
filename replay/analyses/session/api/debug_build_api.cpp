#include "replay/analyses/session/api/debug_build_api.h"

#include "replay/analyses/session/api/memory_api.h"

#include <QFileInfo>

namespace stopline::replay {

namespace {

std::span<const RankBuildResult> checkedBuilds(MemoryApi& search) {
    const bool isMemory =
        !search.ranks().empty() && search.ranks().front().subject == memory::Subject::Memory;
    return isMemory && search.debugBuild().hasChecked() ? search.debugBuild().results()
                                                        : std::span<const RankBuildResult>();
}

} // namespace

QStringList coverageSentences(MemoryApi& search) {
    QStringList sentences{memoryCoverageText(search.ranks()), buildCoverageText(checkedBuilds(search)),
                          deviationText(checkedBuilds(search))};
    sentences.removeAll(QString());
    return sentences;
}

QString uncheckedKinds(MemoryApi& search) {
    const auto builds = checkedBuilds(search);
    return builds.empty() ? memoryUncheckedText(search.ranks()) : buildUncheckedText(builds);
}

QString whyNotDebugBuild(const QString& path) {
    const QFileInfo file(path);
    return file.isFile() && file.isExecutable()
               ? QString()
               : QStringLiteral("the debug build `%1` %2; name the program that you have built with -O0 -g")
                     .arg(path, file.exists() ? QStringLiteral("is not an executable file")
                                              : QStringLiteral("does not exist"));
}

} // namespace stopline::replay
