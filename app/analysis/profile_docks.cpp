#include "app/analysis/profile_docks.h"

#include "app/script/analysis_text.h"
#include "app/script/text.h"
#include "replay/model/describe/time_words.h"
#include "replay/model/describe/words.h"

#include <QComboBox>
#include <QHeaderView>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr int kSortRole = Qt::UserRole;
constexpr int kSiteRole = Qt::UserRole + 1;

} // namespace

void ProfileDock::begin() {
    m_profile.emplace(m_session.recording().timeline(), diagram().range(), diagram().filter());
}

std::optional<double> ProfileDock::advance(Deadline deadline) {
    if (!m_profile->advance(deadline)) {
        return m_profile->progress();
    }
    present(*m_profile);
    m_profile.reset();
    return std::nullopt;
}

MatrixDock::MatrixDock(Access session, Look* look, viewer::DiagramWidget* diagram, QWidget* parent)
    : ProfileDock(tr("Message matrix"), u"matrix"_s, session, look, diagram, parent), m_session(session),
      m_view(new MatrixView(this)) {
    auto* measure = new QComboBox(this);
    measure->addItems({tr("Messages"), tr("Bytes")});
    connect(measure, &QComboBox::currentIndexChanged, this,
            [this](int index) { m_view->setShowsBytes(index == 1); });
    setContent(measure, m_view);
}

void MatrixDock::present(const RangeProfile& profile) {
    m_view->setTraffic(profile.traffic(), m_session.recording().timeline().rankCount());
}

CallSitesDock::CallSitesDock(Access session, Look* look, viewer::DiagramWidget* diagram, QWidget* parent)
    : ProfileDock(tr("Call sites"), u"profile"_s, session, look, diagram, parent), m_session(session),
      m_rows(new QStandardItemModel(this)), m_view(new NoteView(this)) {
    m_rows->setHorizontalHeaderLabels({tr("Total time"), tr("Of MPI time"), tr("Calls"), tr("Mean"),
                                       tr("Longest"), tr("On rank"), tr("Call"), tr("Source")});
    m_rows->setSortRole(kSortRole);
    m_view->setModel(m_rows);
    for (int moved = 0; moved < 2;
         ++moved) { // in a narrow panel, the call and its source matter more than the details
        m_view->header()->moveSection(m_rows->columnCount() - 1, 2);
    }
    m_view->setEditTriggers(QAbstractItemView::NoEditTriggers);
    m_view->setSortingEnabled(true);
    m_view->sortByColumn(0, Qt::DescendingOrder);
    m_view->setNote(tr("No MPI call lies in the range and passes the filter."));
    for (const auto signal : {&NoteView::clicked, &NoteView::activated}) {
        connect(m_view, signal, this, [this, look](const QModelIndex& index) {
            look->selectCall(m_sites[index.data(kSiteRole).toUInt()].longestCall, true);
        });
    }
    setContent(nullptr, m_view);
}

void CallSitesDock::present(const RangeProfile& profile) {
    clear();
    m_sites = sitesOf(m_session, profile);
    double all = 0;
    for (const SiteTime& site : m_sites) {
        all += double(site.total);
    }
    for (const SiteTime& site : m_sites) {
        QList<QStandardItem*> row;
        const auto add = [&](const QString& text, std::optional<qint64> number = {}) {
            row << new QStandardItem(text);
            row.last()->setData(number ? QVariant(*number) : QVariant(text), kSortRole);
            row.last()->setData(m_rows->rowCount(), kSiteRole);
        };
        const TimeNs mean = site.total / TimeNs(site.calls);
        add(durationText(site.total), site.total);
        add(u"%1%"_s.arg(100 * double(site.total) / std::max(1.0, all), 0, 'f', 1), site.total);
        add(u"%L1"_s.arg(site.calls), site.calls);
        add(durationText(mean), mean);
        add(durationText(site.longest), site.longest);
        add(rankText(site.longestCall.rank), site.longestCall.rank.value());
        add(functionText(site.function));
        add(QString::fromStdString(site.place));
        m_rows->appendRow(row);
    }
    m_rows->sort(m_view->header()->sortIndicatorSection(), m_view->header()->sortIndicatorOrder());
    for (int column = 0; column < m_rows->columnCount(); ++column) {
        m_view->resizeColumnToContents(column);
    }
}

LoadDock::LoadDock(Access session, Look* look, viewer::DiagramWidget* diagram, QWidget* parent)
    : ProfileDock(tr("Load"), u"load"_s, session, look, diagram, parent),
      m_rows(new QStandardItemModel(this)), m_view(new NoteView(this)) {
    m_rows->setHorizontalHeaderLabels({tr("Rank"), tr("Computing"), tr("Waiting in MPI"), tr("Waits")});
    m_rows->setSortRole(kSortRole);
    m_view->setModel(m_rows);
    m_view->setEditTriggers(QAbstractItemView::NoEditTriggers);
    m_view->setSortingEnabled(true);
    m_view->sortByColumn(0, Qt::AscendingOrder);
    m_view->setNote(tr("No rank has made an MPI call."));
    connect(m_view, &NoteView::clicked, look, [look](const QModelIndex& index) {
        look->showRank(RankId{index.siblingAtColumn(0).data(kSortRole).toInt()});
    });
    setContent(nullptr, m_view);
}

void LoadDock::present(const RangeProfile& profile) {
    const auto cell = [](const QString& text, const QVariant& order) {
        auto* item = new QStandardItem(text);
        item->setData(order, kSortRole);
        return item;
    };
    clear();
    for (const auto& [rank, computing, waiting] : profile.rankTimes()) {
        const double percent = 100 * double(waiting) / double(std::max<TimeNs>(1, computing + waiting));
        m_rows->appendRow(
            {cell(rankText(rank), rank.value()), cell(durationText(computing), qint64(computing)),
             cell(durationText(waiting), qint64(waiting)), cell(u"%1%"_s.arg(percent, 0, 'f', 1), percent)});
    }
    m_rows->sort(m_view->header()->sortIndicatorSection(), m_view->header()->sortIndicatorOrder());
    for (int column = 0; column < m_rows->columnCount(); ++column) {
        m_view->resizeColumnToContents(column);
    }
}

} // namespace stopline::app
