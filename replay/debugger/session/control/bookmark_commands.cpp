#include "replay/debugger/session/control/bookmark_commands.h"

#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/control/travel_commands.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/words.h"

#include <QFileInfo>

#include <algorithm>

namespace stopline::replay {

BookmarkCommands::BookmarkCommands(Core& core, RecordSystem& record, StopSystem& stops,
                                   const VerbRules& rules, RewindOperation& operation, TravelCommands& travel)
    : m_core(core), m_stops(stops), m_rules(rules), m_operation(operation), m_travel(travel),
      m_bookmarks(record.recording.execution().places.bookmarks),
      m_chain(record.recording.execution().places.chain) {}

QString BookmarkCommands::whyNotAdd() const {
    if (m_core.ranks.isExternal()) {
        return tr("attached ranks and core files have no past to return to");
    }
    if (!m_core.ranks.alive()) {
        return tr("there is no job whose place could be kept");
    }
    if (m_rules.busy()) {
        return tr("the ranks are being moved; wait or cancel");
    }
    if (!m_stops.views.allStopped()) {
        return tr("ranks are running; pause them first");
    }
    return {};
}

void BookmarkCommands::add(const QString& name, const QString& note, const ResultHandler<Unit>& done) {
    m_stops.targets.refresh([this, name, note, done] {
        if (const QString why = whyNotAdd(); !why.isEmpty()) {
            done(Error{ErrorCode::Unavailable, why});
            return;
        }
        remove(name);
        m_bookmarks.push_back(here(name, note));
        emit m_core.events.historyChanged();
        done(Unit{});
    });
}

UserBookmark BookmarkCommands::here(const QString& name, const QString& note) const {
    const RankId shown = m_core.focus.shown();
    const SourceLocation location = m_stops.views.view(shown).location;
    return {name, note, shown,
            location.line > 0 ? tr("%1:%2").arg(QFileInfo(location.file).fileName()).arg(location.line)
                              : location.function,
            m_stops.planner.present()};
}

void BookmarkCommands::remove(const QString& name) {
    std::erase_if(m_bookmarks, [&name](const UserBookmark& one) { return one.name == name; });
    emit m_core.events.historyChanged();
}

void BookmarkCommands::goTo(const QString& name) {
    const std::vector<UserBookmark>& known =
        std::ranges::count(m_bookmarks, name, &UserBookmark::name) != 0 ? m_bookmarks : m_chain;
    const auto found = std::ranges::find(known, name, &UserBookmark::name);
    if (found == known.end() || m_rules.blocked(Verb::Go)) {
        m_core.notices.refuse(found == known.end() ? tr("there is no bookmark %1").arg(name)
                                                   : m_rules.whyNot(Verb::Go));
        return;
    }
    std::vector<Target> to = found->targets;
    to.resize(std::size_t(m_core.ranks.count()));
    const bool hasImages = m_core.ranks.restored() && m_core.ranks.alive();
    QVector<RankId> uncounted;
    for (int i = 0; i < m_core.ranks.count(); ++i) {
        Mark& mark = to[std::size_t(i)].mark;
        const RankProcess* live = hasImages ? m_core.ranks.live(RankId(i)) : nullptr;
        if (mark.job == kSavedJob) {
            const bool holds = live != nullptr && hopsHoldIn(mark, live->link()->rewindState().checkpoints);
            mark.job = holds ? m_core.job.serial() : 0;
        }
        if (mark.job != m_core.job.serial() && mark.isSought() && (live != nullptr || !hasImages)) {
            uncounted << RankId(i);
        }
    }
    if (m_travel.refusesPlaces(to)) {
        return;
    }
    if (!uncounted.isEmpty()) {
        m_core.notices.say(Severity::Warning,
                           tr("The bookmark %1 may lead to an earlier visit of its line on %2.")
                               .arg(printable(name), rankListText(uncounted)),
                           tr("A search found that place from a checkpoint that is gone, so the first visit "
                              "with equal scalar variables is taken."));
    }
    if (m_core.focus.get().contains(found->shown) &&
        (!m_core.ranks.alone() || m_stops.planner.hasWholeRun() || m_core.ranks.isLone(found->shown))) {
        m_core.focus.setShown(found->shown);
    }
    m_operation.survey([this, to] { m_travel.travelTo(Verb::Go, to); });
}

void BookmarkCommands::restore(const std::vector<Target>& ends) {
    if (!m_bookmarks.empty()) {
        const auto goOn = [this, name = m_bookmarks.back().name](bool ok) {
            if (ok) { // the text tells front ends that the opening is not over
                m_operation.setSeriesProgress(tr("Going to the bookmark %1").arg(printable(name)));
                QMetaObject::invokeMethod(
                    this, [this, name] { continueToBookmark(name); }, Qt::QueuedConnection);
            }
        };
        connect(&m_core.events, &SessionEvents::operationFinished, this, goOn, Qt::SingleShotConnection);
    }
    m_operation.survey([this, ends] { m_travel.restore(ends); });
}

void BookmarkCommands::continueToBookmark(const QString& name) {
    connect(
        &m_core.events, &SessionEvents::operationFinished, this,
        [this, name](bool ok) {
            const auto found = std::ranges::find(m_bookmarks, name, &UserBookmark::name);
            if (ok && found != m_bookmarks.end()) {
                m_core.notices.say(Severity::Info,
                                   tr("The ranks are at the bookmark %1.").arg(printable(name)),
                                   printable(found->note));
            }
            m_operation.setSeriesProgress({});
        },
        Qt::SingleShotConnection);
    goTo(name);
}

} // namespace stopline::replay
