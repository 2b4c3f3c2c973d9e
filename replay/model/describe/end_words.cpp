#include "replay/model/describe/end_words.h"

#include "replay/model/describe/signals.h"

namespace stopline::replay {

QString rankEndText(const RankEnd& end) {
    switch (end.kind) {
    case RankEnd::Kind::Exit:
        return QStringLiteral("exited with code %1").arg(end.code);
    case RankEnd::Kind::ExitWithoutFinalize:
        return QStringLiteral("exited with code %1 without MPI_Finalize").arg(end.code);
    case RankEnd::Kind::Signal:
        return killedText(end.code);
    case RankEnd::Kind::Abort:
        return QStringLiteral("called MPI_Abort with code %1").arg(end.code);
    case RankEnd::Kind::MpiError:
        break;
    }
    const std::string name(end.code == 0 ? "an MPI error"
                                         : trace::errorName(static_cast<trace::ErrorClass>(end.code)));
    return QStringLiteral("failed with %1").arg(QString::fromStdString(name));
}

} // namespace stopline::replay
