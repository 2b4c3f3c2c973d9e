#include "app/source/value_popup.h"

#include "app/widgets/search_control.h"
#include "app/widgets/short_values.h"
#include "app/widgets/value_actions.h"

#include <QApplication>
#include <QBoxLayout>
#include <QClipboard>
#include <QLabel>
#include <QMouseEvent>
#include <QPointer>
#include <QToolButton>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr int kHandleRole = Qt::UserRole;
constexpr int kExactValueRole = Qt::UserRole + 1;
constexpr int kPointerReach = 16;

QTreeWidgetItem* newValueRow(const QString& name, const QString& value) {
    constexpr qsizetype kLongest = 200;
    bool isNumber = false;
    value.toDouble(&isNumber);
    auto* item = new QTreeWidgetItem({name, isNumber ? value : shortValue(value).left(kLongest)});
    item->setData(0, kExactValueRole, value);
    return item;
}

void offerParts(QTreeWidgetItem& item, const mi::ValueTree& value) {
    if (value.parts > 0 && value.value != u"0x0") {
        item.setData(0, kHandleRole, value.handle);
        item.setChildIndicatorPolicy(QTreeWidgetItem::ShowIndicator);
    }
}

} // namespace

ValuePopup::ValuePopup(Access session, Look* look, const QString& expression, const QString& value,
                       const Moment& moment, QWidget* parent)
    : QFrame(parent), m_session(session), m_look(look), m_rank(look->rank()) {
    setObjectName(u"valuePopup"_s);
    setFrameShape(QFrame::Box);
    setAutoFillBackground(true);
    m_tree->setFrameShape(QFrame::NoFrame);
    m_tree->setFocusPolicy(Qt::NoFocus);
    m_tree->setColumnCount(2);
    m_tree->setHeaderHidden(true);
    m_tree->setUniformRowHeights(true);
    m_tree->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    m_tree->addTopLevelItem(newValueRow(expression, value));
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins({});
    column->setSpacing(0);
    column->addWidget(m_tree);
    if (!moment.text.isEmpty()) {
        auto* label = new QLabel(moment.text, this);
        label->setContentsMargins(6, 2, 6, 0);
        column->addWidget(label);
    }
    addButtons(expression, moment);
    connect(m_tree, &QTreeWidget::itemExpanded, this, &ValuePopup::listParts);
    connect(look, &Look::frameChanged, this, &ValuePopup::dismiss);
    connect(look, &Look::valueEdited, this, &ValuePopup::dismiss);
    qApp->installEventFilter(this);
    if (!moment.visit) {
        open(expression);
    }
}

void ValuePopup::addButtons(const QString& expression, const Moment& moment) {
    auto* row = new QHBoxLayout;
    const auto add = [this, row](const QString& text, const std::function<void()>& action) {
        auto* button = new QToolButton(this);
        button->setText(text);
        button->setAutoRaise(true);
        button->setFocusPolicy(Qt::NoFocus);
        connect(button, &QToolButton::clicked, this, [this, action] {
            dismiss();
            action();
        });
        row->addWidget(button);
        return button;
    };
    m_tree->setSelectionMode(QAbstractItemView::NoSelection); // the buttons take the whole expression
    const QString value = m_tree->topLevelItem(0)->data(0, kExactValueRole).toString();
    const QString array = wholeArrayOf(expression);
    const auto copy = [value] { QApplication::clipboard()->setText(value); };
    if (moment.visit) {
        add(tr("Go there"), moment.visit);
        add(tr("Copy"), copy);
        enableSearchControl(add(tr("Origin"), moment.follow));
    } else {
        add(tr("Watch"), [this, expression] { emit m_look->watchWanted(expression); });
        add(tr("Copy"), copy);
        enableSearchControl(
            add(tr("Origin"), [this, expression] { emit m_look->viewWanted(u"origin"_s, expression); }));
        add(tr("Picture"), [this, array] { emit m_look->viewWanted(u"picture"_s, array); });
    }
    row->addStretch();
    qobject_cast<QBoxLayout*>(layout())->addLayout(row);
}

void ValuePopup::open(const QString& expression) {
    m_look->lastingRequests().start(
        m_session.inspector().openValue(m_rank, m_look->frames().at(m_look->frame()), expression),
        [self = QPointer(this), session = m_session, rank = m_rank](const Result<mi::ValueTree>& value) {
            if (value && self && !self->isHidden()) {
                self->m_handle = value.value().handle;
                offerParts(*self->m_tree->topLevelItem(0), value.value());
            } else if (value) {
                session.inspector().closeValue(rank, value.value().handle);
            }
        });
}

void ValuePopup::listParts(QTreeWidgetItem* item) {
    constexpr int kMostParts = 100;
    const QString handle = item->data(0, kHandleRole).toString();
    if (handle.isEmpty()) {
        return;
    }
    item->setData(0, kHandleRole, {});
    m_listings.start(m_session.inspector().valueParts(m_rank, handle, 0, kMostParts),
                     [this, item](const Result<QVector<mi::ValueTree>>& parts) {
                         for (const mi::ValueTree& part : parts ? parts.value() : QVector<mi::ValueTree>()) {
                             QTreeWidgetItem* row =
                                 newValueRow(part.name, replay::textWithDoubt(part.value, part.doubt));
                             offerParts(*row, part);
                             item->addChild(row);
                         }
                         if (!parts || parts.value().size() >= kMostParts) {
                             item->addChild(newValueRow(u"…"_s, parts ? tr("A watch shows the rest.")
                                                                      : parts.error().text));
                         }
                         fitContents();
                     });
}

void ValuePopup::showAt(const QPoint& globalPoint) {
    m_anchor = parentWidget()->mapFromGlobal(globalPoint);
    fitContents();
    show();
    raise();
}

void ValuePopup::fitContents() {
    constexpr int kMostRows = 12;
    constexpr int kWidest = 560;
    int rows = 0;
    int valueWidth = 0;
    for (QTreeWidgetItem* item = m_tree->topLevelItem(0); item != nullptr; item = m_tree->itemBelow(item)) {
        valueWidth = std::max(valueWidth, m_tree->fontMetrics().horizontalAdvance(item->text(1)));
        ++rows;
    }
    m_tree->resizeColumnToContents(0);
    m_tree->setColumnWidth(0, m_tree->columnWidth(0) + kPointerReach);
    m_tree->setFixedHeight(std::min(rows, kMostRows) * m_tree->sizeHintForRow(0) + 2);
    layout()->activate();
    resize(std::max(minimumSizeHint().width(),
                    std::min(m_tree->columnWidth(0) + valueWidth + 2 * kPointerReach, kWidest)),
           minimumSizeHint().height());
    const QSize room = parentWidget()->size() - size();
    move(std::max(0, std::min(m_anchor.x() - kPointerReach, room.width())),
         std::max(0, std::min(m_anchor.y() + kPointerReach * 3 / 4, room.height())));
}

void ValuePopup::dismiss() {
    if (!m_handle.isEmpty()) {
        m_session.inspector().closeValue(m_rank, std::exchange(m_handle, {}));
    }
    qApp->removeEventFilter(this);
    setObjectName(QString());
    hide();
    deleteLater();
}

bool ValuePopup::eventFilter(QObject* /*watched*/, QEvent* event) {
    const QEvent::Type type = event->type();
    if (type == QEvent::MouseMove || type == QEvent::MouseButtonPress || type == QEvent::Wheel) {
        const int reach = type == QEvent::MouseMove ? kPointerReach : 0;
        const QPoint point =
            mapFromGlobal(static_cast<QSinglePointEvent*>(event)->globalPosition().toPoint());
        if (!rect().adjusted(-reach, -reach, reach, reach).contains(point)) {
            dismiss();
        }
    } else if (type == QEvent::KeyPress || type == QEvent::Shortcut || type == QEvent::ContextMenu) {
        dismiss();
    }
    return false;
}

} // namespace stopline::app
