#include "app/widgets/debug_build_choice.h"

#include "replay/analyses/session/api/debug_build_api.h"
#include "replay/analyses/session/api/memory_api.h"

#include <QFileDialog>

namespace stopline::app {

void chooseDebugBuild(replay::Uses<replay::RankApi, replay::MemoryApi> session, QWidget* parent,
                      const std::function<void(const QStringList&)>& then) {
    const replay::DebugBuildApi& build = session.memory().debugBuild();
    const RankId rank = session.ranks().shownRank();
    const auto last = build.resultOf(rank);
    if (replay::whyNotDebugBuild(build.file()).isEmpty() && session.ranks().rank(rank).build == 0 &&
        (last.empty() || last.front().gap().isEmpty())) {
        then({});
        return;
    }
    auto* dialog =
        new QFileDialog(parent, QObject::tr("Choose the same program, built with -O0 -g"), build.file());
    dialog->setFileMode(QFileDialog::ExistingFile);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    QObject::connect(dialog, &QFileDialog::filesSelected, parent, then);
    dialog->open();
}

} // namespace stopline::app
