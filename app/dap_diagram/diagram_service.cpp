#include "app/dap_diagram/diagram_service.h"

#include "app/script/diagram_marks.h"
#include "app/script/text.h"
#include "viewer/model/recent_view.h"

#include <QBuffer>
#include <QGuiApplication>

namespace stopline::app::dap {

using namespace Qt::StringLiterals;
using namespace replay;
using enum Field::Type;

namespace {

constexpr int kLargestSide = 4096;

QJsonObject rectangleJson(const QRect& area) {
    return {{u"x"_s, area.x()}, {u"y"_s, area.y()}, {u"width"_s, area.width()}, {u"height"_s, area.height()}};
}

Result<viewer::Axis> readAxis(const QString& name) {
    const qsizetype index = QStringList{u"time"_s, u"events"_s, u"logical"_s}.indexOf(name);
    if (index < 0) {
        return failure(u"`axis` is time, events or logical."_s);
    }
    return viewer::kAxes.at(std::size_t(index));
}

/// The span that the client has zoomed to, kept near the recording.
viewer::AxisView chosenView(const Request& request, const viewer::AxisView& whole) {
    const double limit = 4.0 * double(whole.span());
    const double span =
        std::clamp(request[u"end"].toDouble() - request[u"begin"].toDouble(), std::min(1000.0, limit), limit);
    const auto begin = std::llround(
        std::clamp(request[u"begin"].toDouble(), double(whole.begin) - limit, double(whole.end)));
    return viewer::AxisView{begin, begin + std::llround(span), whole.width}.keptNear(whole.begin, whole.end);
}

} // namespace

DiagramService::DiagramService(Adapter& adapter) : m_adapter(adapter), m_session(adapter.session) {
    const SessionEvents* events = m_session.events();
    connect(events, &SessionEvents::timelineReplaced, this, [this] { m_model.setTimeline(nullptr); });
    m_changed.setSingleShot(true);
    connect(&m_changed, &QTimer::timeout, this,
            [this] { m_adapter.client.notify(u"stopline/diagramChanged"_s); });
    const auto outdate = [this] {
        if (std::exchange(m_shown, false)) {
            m_changed.start(std::chrono::milliseconds(150));
        }
    };
    for (const auto signal :
         {&SessionEvents::timelineReplaced, &SessionEvents::timelineChanged, &SessionEvents::stoplineChanged,
          &SessionEvents::stopped, &SessionEvents::ranksChanged, &SessionEvents::focusChanged,
          &SessionEvents::racesChanged, &SessionEvents::originChanged}) {
        connect(events, signal, this, outdate);
    }
    connect(events, &SessionEvents::rankChanged, this, outdate);
    adapter.requests.add({.name = u"stopline/diagram",
                          .fields = {{u"width", Integer, true},
                                     {u"height", Integer, true},
                                     {u"scale", Number},
                                     {u"dark", Boolean},
                                     {u"axis", Text},
                                     {u"whole", Boolean},
                                     {u"begin", Number},
                                     {u"end", Number}},
                          .handler = std::bind_front(&DiagramService::paint, this)});
}

bool DiagramService::prepare(viewer::Axis axis) {
    if (m_model.timeline() != &m_session.recording().timeline()) {
        m_model.setTimeline(&m_session.recording().timeline());
    }
    m_model.update();
    return m_model.prepare(axis, Deadline::slice());
}

Task<> DiagramService::paint(Context& c, Request& request) {
    constexpr int kLeastRowHeight = 18;
    constexpr int kFrameHeight = 100;
    const viewer::Axis axis = co_await readAxis(request[u"axis"].toString(u"logical"_s));
    while (!prepare(axis)) {
        c.progress(u"Preparing the diagram: %1%"_s.arg(int(100 * m_model.progress(axis))));
        co_await c.sleep(std::chrono::milliseconds(0));
    }
    m_model.setRaces(diagramRaces(m_session));
    const std::vector<viewer::RowState> rows = diagramRows(m_session);
    const std::vector<viewer::StopPost> stops = diagramStops(m_session);
    const std::optional<Line> stopline = m_session.stoplines().stopline();
    // With many ranks the picture grows, and the client scrolls it.
    const int height = std::max(request[u"height"].toInt(), kFrameHeight + kLeastRowHeight * m_model.ranks());
    const QSize size(std::clamp(request[u"width"].toInt(), 100, kLargestSide),
                     std::min(height, kLargestSide));
    QFont font = QGuiApplication::font();
    font.setPixelSize(12);
    viewer::StillPicture picture(m_model, size, font, !stops.empty());

    viewer::Scene scene;
    scene.axis = axis;
    scene.rows = rows;
    scene.stops = stops;
    scene.focus = m_session.ranks().shownRank();
    scene.point = m_session.stoplines().point();
    scene.stopline = stopline ? &*stopline : nullptr;
    const int width = picture.plot().width();
    const viewer::AxisView whole = viewer::wholeView(m_model, axis, width);
    if (request[u"end"].isDouble()) {
        scene.view = chosenView(request, whole);
    } else if (request[u"whole"].toBool()) {
        scene.view = whole;
    } else {
        scene.view = viewer::recentView(m_model, rows, scene.focus, axis, width)
                         .value_or(viewer::workView(m_model, axis, width));
    }
    picture.build(scene, diagramChain(m_session));

    const viewer::Palette palette(request[u"dark"].toBool() ? viewer::Palette::Theme::Dark
                                                            : viewer::Palette::Theme::Light);
    QBuffer png;
    picture.paint(palette, std::clamp(request[u"scale"].toDouble(1), 1.0, 2.0)).save(&png, "png");
    c.reply.set(u"png", QString::fromLatin1(png.data().toBase64()));
    c.reply.set(u"width", size.width());
    c.reply.set(u"height", size.height());
    c.reply.set(u"plot", rectangleJson(picture.plot()));
    c.reply.set(u"begin", qint64(scene.view.begin));
    c.reply.set(u"end", qint64(scene.view.end));
    c.reply.set(u"calls", describeCalls(picture));
    m_shown = true;
    co_return Unit{};
}

QJsonArray DiagramService::describeCalls(const viewer::StillPicture& picture) const {
    constexpr qsizetype kMostCalls = 4000;
    const RecordingApi& recording = m_session.recording();
    QJsonArray list;
    for (const viewer::Box& box : picture.geometry().boxes) {
        const CallRef call{RankId(box.row), CallIndex{box.call}};
        const QRect area(QPoint(box.x0, box.y0), QPoint(box.x1 - 1, box.y1 - 1));
        QJsonObject object = rectangleJson(area.translated(picture.plot().topLeft()) & picture.plot());
        object[u"rank"] = rankText(call.rank);
        object[u"call"] = qint64(box.call);
        object[u"finished"] = !box.unfinished;
        object[u"text"] =
            u"rank %1: %2 %3"_s
                .arg(rankText(call.rank), recording.callText(call), locationText(recording.sourceOf(call)))
                .trimmed();
        list << object;
        if (list.size() == kMostCalls) {
            break;
        }
    }
    return list;
}

} // namespace stopline::app::dap
