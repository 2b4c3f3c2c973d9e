#include "app/analysis/filter_bar.h"

#include "app/script/breakpoint_syntax.h"
#include "app/script/text.h"
#include "replay/model/describe/argument_words.h"

#include <QAbstractItemView>
#include <QHBoxLayout>
#include <QLabel>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

FilterBar::FilterBar(Access session, Look* look, viewer::DiagramWidget* diagram, QWidget* parent)
    : QWidget(parent), m_session(session), m_look(look), m_diagram(diagram), m_ranks(new QLineEdit(this)),
      m_tag(new QLineEdit(this)), m_comm(new QComboBox(this)), m_clear(new QToolButton(this)) {
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(4, 0, 4, 0);
    row->setSpacing(4);
    for (QWidget* part :
         std::initializer_list<QWidget*>{new QLabel(tr("Filter"), this), m_ranks, m_tag, m_comm, m_clear}) {
        row->addWidget(part);
    }
    setSizePolicy(QSizePolicy::Fixed, QSizePolicy::Fixed);
    setFocusProxy(m_ranks);
    const auto setUp = [this](QLineEdit* field, const QString& name, const QString& empty,
                              const QString& help) {
        field->setObjectName(name);
        field->setPlaceholderText(empty);
        field->setToolTip(help);
        field->setAccessibleName(help);
        field->setFixedWidth(fontMetrics().horizontalAdvance(empty) + 16);
        connect(field, &QLineEdit::editingFinished, this, &FilterBar::apply);
    };
    setUp(m_ranks, u"filterRanks"_s, tr("all ranks"), tr("Ranks to show, such as 0-3,7 or a group"));
    setUp(m_tag, u"filterTag"_s, tr("all tags"), tr("Tag to show"));
    m_comm->setObjectName(u"filterComm"_s);
    m_comm->setAccessibleName(tr("Communicator to show"));
    m_comm->setFixedWidth(fontMetrics().horizontalAdvance(commText(kCommWorld)) + 36);
    m_clear->setText(tr("Clear"));

    connect(m_comm, &QComboBox::activated, this, &FilterBar::apply);
    connect(m_clear, &QToolButton::clicked, this, [diagram] { diagram->setFilter({}); });
    connect(diagram, &viewer::DiagramWidget::filterChanged, this, &FilterBar::showFilter);
    for (const auto signal :
         {&SessionEvents::timelineChanged, &SessionEvents::timelineReplaced, &SessionEvents::focusChanged}) {
        connect(m_session.events(), signal, this, &FilterBar::listCommunicators);
    }
    showFilter();
}

void FilterBar::apply() {
    CallFilter filter;
    if (const QString text = m_ranks->text().trimmed(); !text.isEmpty() && text != u"all") {
        const auto ranks = parseRanks(text, m_session.groups()).value_or(QVector<RankId>());
        filter.ranks.assign(ranks.begin(), ranks.end());
        std::ranges::sort(filter.ranks);
        if (ranks.isEmpty() || filter.ranks.back().value() >= m_session.ranks().rankCount()) {
            emit told(tr("The filter is unchanged: the job has no ranks `%1`. Give a list such as 0-3,7, or "
                         "a group.")
                          .arg(text));
            return;
        }
    }
    if (const QString text = m_tag->text().trimmed(); !text.isEmpty()) {
        bool ok = false;
        filter.tag = text.toInt(&ok);
        if (!ok || *filter.tag < 0) {
            emit told(tr("The filter is unchanged: a tag is a number from 0 on, not `%1`.").arg(text));
            return;
        }
    }
    if (m_comm->currentIndex() > 0) {
        filter.comm = m_comm->currentData().toULongLong();
    }
    emit told({});
    m_diagram->setFilter(filter);
}

void FilterBar::showFilter() {
    const CallFilter& filter = m_diagram->filter();
    m_ranks->setText(rankSetText(rankNumbers({filter.ranks.begin(), filter.ranks.end()})));
    m_tag->setText(filter.tag ? QString::number(*filter.tag) : QString());
    m_clear->setEnabled(filter.active());
    listCommunicators();
}

void FilterBar::listCommunicators() {
    constexpr std::uint32_t kMostListed = 100;
    if (m_comm->view()->isVisible()) {
        return;
    }
    const Timeline& timeline = m_session.recording().timeline();
    m_comm->clear();
    m_comm->addItem(tr("all communicators"));
    for (std::uint32_t i = 0; i < kMostListed; ++i) {
        if (const trace::CommInfo& info = timeline.comm(m_look->rank(), CommIndex{i});
            !info.members.empty()) {
            m_comm->addItem(commMembersText(timeline, m_look->rank(), CommIndex{i}), qulonglong{info.id});
        }
    }
    if (const auto id = m_diagram->filter().comm) {
        if (m_comm->findData(qulonglong{*id}) < 0) {
            m_comm->addItem(tr("another communicator"), qulonglong{*id});
        }
        m_comm->setCurrentIndex(m_comm->findData(qulonglong{*id}));
    }
    m_comm->view()->setMinimumWidth(2 * m_comm->width());
}

} // namespace stopline::app
