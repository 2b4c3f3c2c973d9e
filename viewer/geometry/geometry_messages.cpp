// Messages: single lines where they can be told apart, and always what is pending or unmatched.
#include "viewer/geometry/geometry_builder.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

namespace stopline::viewer {

using replay::MessageState;

bool clipLine(QPointF& a, QPointF& b, double x0, double y0, double x1, double y1) {
    const double dx = b.x() - a.x();
    const double dy = b.y() - a.y();
    double enter = 0;
    double leave = 1;
    const std::array<double, 4> p{-dx, dx, -dy, dy};
    const std::array<double, 4> q{a.x() - x0, x1 - a.x(), a.y() - y0, y1 - a.y()};
    for (std::size_t i = 0; i < p.size(); ++i) {
        if (p[i] == 0) {
            if (q[i] < 0) {
                return false;
            }
            continue;
        }
        const double t = q[i] / p[i];
        if (p[i] < 0) {
            enter = std::max(enter, t);
        } else {
            leave = std::min(leave, t);
        }
    }
    if (enter > leave) {
        return false;
    }
    const QPointF from = a;
    a = {from.x() + enter * dx, from.y() + enter * dy};
    b = {from.x() + leave * dx, from.y() + leave * dy};
    return true;
}

namespace {

constexpr double kMargin =
    40; ///< pixels around the view up to which lines are kept, so that caps do not show

bool clipToView(MessageLine& line, const Scene& scene) {
    return clipLine(line.from, line.to, -kMargin, -kMargin, scene.view.width + kMargin,
                    scene.layout.viewportHeight + kMargin);
}

void dropOverlappingHeads(std::vector<MessageLine>& lines, bool all) {
    constexpr double kHeadWidth = 6;
    std::set<std::pair<double, double>> heads; // y, then x
    for (MessageLine& line : lines) {
        const auto near = heads.lower_bound({line.to.y(), line.to.x() - kHeadWidth});
        line.head = line.head && !all &&
                    (near == heads.end() || *near > std::pair(line.to.y(), line.to.x() + kHeadWidth));
        if (line.head) {
            heads.emplace(line.to.y(), line.to.x());
        }
    }
}

} // namespace

bool GeometryBuilder::endsShown(const TrackMessage& m) const {
    const auto hasOwnRow = [this](int rank) { return m_scene.layout.shows(rank) && !m_scene.layout.standsForMany(rank); };
    return (m.sender < 0 || hasOwnRow(m.sender)) && hasOwnRow(m.receiver);
}

std::optional<MessageLine> GeometryBuilder::lineOf(std::uint32_t index, const TrackMessage& m) const {
    if (!endsShown(m)) {
        return std::nullopt;
    }
    const Axis axis = m_scene.axis;
    MessageLine line;
    line.message = index;
    line.self = m.sender == m.receiver;
    const bool down = m_scene.layout.isAbove(m.sender, m.receiver);
    line.from = {px(m.from(axis)), barEdge(m.sender, down || line.self)};
    line.to = {px(m.to(axis)), barEdge(m.receiver, !down)};
    line.shape = axis == Axis::Time && m.backwards ? MessageShape::Backwards : MessageShape::Matched;
    if (axis == Axis::Time && line.shape == MessageShape::Matched && line.to.x() < line.from.x()) {
        // Received first, but by no more than the recorded times may be off: both ends meet in the middle,
        // which moves neither by more than that.
        const double middle = (line.from.x() + line.to.x()) / 2;
        line.from.setX(middle);
        line.to.setX(middle);
    }
    if (beyondPlace(m.sender, m.send.eventBegin)) {
        line.dim = Dim::All;
    } else if (beyondPlace(m.receiver, m.done.eventEnd)) {
        line.dim = Dim::SecondHalf;
    }
    const double dx = std::abs(line.to.x() - line.from.x());
    const double dy = std::abs(line.to.y() - line.from.y());
    line.head = !line.self && (dx > 15 || dy > 10);
    if (line.dim == Dim::SecondHalf || line.self) {
        // The middle must stay where it is: such lines are few, and Qt clips them.
        const double w = m_scene.view.width;
        const double low = std::min(line.from.x(), line.to.x());
        const double high = std::max(line.from.x(), line.to.x());
        if (high < -kMargin || low > w + kMargin) {
            return std::nullopt;
        }
        if (high - low < 20 * w) {
            return line;
        }
    }
    if (!clipToView(line, m_scene)) {
        return std::nullopt;
    }
    return line;
}

void GeometryBuilder::addWait(const TrackMessage& m) {
    if (m_scene.axis != Axis::Time || m.postCall != m.doneCall || !m.hasPost || !visible(m.receiver) ||
        m_scene.layout.level() > RowLevel::Compact || m_out.sharesOf(m.receiver) != nullptr) {
        return;
    }
    const TrackCall& receive = m.done;
    const int x0 = column(receive.timeBegin);
    const int x1 = column(std::min(m.send.timeBegin, receive.timeEnd));
    if (x1 - x0 >= 4) {
        m_out.waits.push_back({x0, x1, int(barEdge(m.receiver, false)), int(barEdge(m.receiver, true)),
                               beyondPlace(m.receiver, receive.eventBegin)});
    }
}

/// Messages that cross the whole view are in flight at its left edge. In a large run that search is too slow for
/// a frame, and the calls on either side of the view stand in for it.
std::vector<std::uint32_t> GeometryBuilder::messagesNearView() const {
    const bool small = m_model.ranks() <= 128 && m_model.timeline()->messages().size() <= 100'000;
    std::vector<std::uint32_t> found;
    if (small) {
        std::vector<EventIndex> edge;
        edge.reserve(std::size_t(m_model.ranks()));
        for (int rank = 0; rank < m_model.ranks(); ++rank) {
            edge.emplace_back(m_model.lowerEvent(rank, m_scene.view.begin, m_scene.axis).value() - 1);
        }
        for (const auto index : m_model.timeline()->messagesAcross(edge)) {
            found.push_back(index.value());
        }
    }
    for (const RowSpan& span : m_spans) {
        const std::size_t margin = small ? 0 : std::min<std::size_t>(128, 512 / m_spans.size());
        const std::size_t end = std::min(span.first + span.count + margin, m_model.calls(span.row).size());
        for (auto call = std::uint32_t(span.first - std::min(span.first, margin)); call < end; ++call) {
            for (const auto index : m_model.timeline()->messagesOf({RankId{span.row}, replay::CallIndex{call}})) {
                found.push_back(index.value());
            }
        }
    }
    std::ranges::sort(found);
    found.erase(std::unique(found.begin(), found.end()), found.end());
    return found;
}

void GeometryBuilder::buildMessages() {
    // Lines may cover this share of the rows, and a few are always drawn.
    constexpr double kMostInk = 0.25;
    constexpr std::size_t kFew = 150;
    constexpr double kPixelsPerArrow = 1500;
    const RowLayout& layout = m_scene.layout;
    const double area = double(m_scene.view.width) * std::min(layout.contentHeight(), layout.viewportHeight);
    double ink = kMostInk * area;
    std::vector<std::uint32_t> open;
    m_out.messagesHidden = !m_linked;
    for (const std::uint32_t index : m_linked ? messagesNearView() : std::vector<std::uint32_t>()) {
        const TrackMessage m = m_model.message(index);
        if (!m.matched()) {
            open.push_back(index);
            continue;
        }
        const auto [left, right] = std::minmax({m.from(m_scene.axis), m.to(m_scene.axis)});
        const auto line = m.filtered || right < m_scene.view.begin || left > m_scene.view.end ? std::nullopt : lineOf(index, m);
        if (!line) {
            continue;
        }
        m_out.messages.push_back(*line);
        addWait(m);
        ink -= std::hypot(line->to.x() - line->from.x(), line->to.y() - line->from.y());
        if (m_out.messages.size() > (ink < 0 ? kFew : kMessageCap)) {
            m_out.messagesHidden = true;
            m_out.messages.clear();
            m_out.waits.clear();
            break;
        }
    }
    m_out.messagesDense = m_out.messages.size() > std::clamp(std::size_t(area / kPixelsPerArrow), kFew, kHeadCap);
    dropOverlappingHeads(m_out.messages, m_out.messagesDense);
    m_out.messagesShown = m_out.messagesInView = m_out.messages.size();
    m_out.backwards = std::size_t(std::ranges::count(m_out.messages, MessageShape::Backwards, &MessageLine::shape));
    buildPending(std::move(open));
}

std::optional<MessageLine> GeometryBuilder::pendingLineOf(std::uint32_t index, const TrackMessage& m,
                                                          std::vector<int>& crowd) const {
    if (!endsShown(m)) {
        return std::nullopt;
    }
    const Axis axis = m_scene.axis;
    MessageLine line;
    line.message = index;
    const auto ended = [this](int row) {
        const RowState* state = row >= 0 ? rowState(row) : nullptr;
        return state != nullptr && state->ended;
    };
    // Ends at the same now edge step aside, so that each stays visible.
    const auto edge = [&](int row) {
        const int step = crowd[std::size_t(row)]++ % 6;
        return px(m_model.nowEdge(row, axis)) - 4.0 - 8.0 * step;
    };
    if (m.hasSend) {
        line.self = m.sender == m.receiver;
        line.shape = ended(m.receiver) ? MessageShape::UnmatchedSend : MessageShape::Sent;
        const double x = px(m.from(axis));
        if (m.receiver < 0) {
            return std::nullopt;
        }
        const bool down = !m_scene.layout.isAbove(m.receiver, m.sender);
        line.from = {x, barEdge(m.sender, down)};
        line.to = {std::max(edge(m.receiver), x + 10),
                   line.self ? double(m_scene.layout.centre(m.receiver)) : barEdge(m.receiver, !down)};
        line.dim = beyondPlace(m.sender, m.send.eventBegin) ? Dim::All : Dim::None;
        return line;
    }
    if (!m.hasPost) {
        return std::nullopt;
    }
    const TrackCall& post = m_model.calls(m.receiver)[m.postCall];
    const double x = px(DiagramModel::begin(post, axis));
    line.dim = beyondPlace(m.receiver, post.eventBegin) ? Dim::All : Dim::None;
    if (m.sender < 0 || m.wildcard) {
        line.shape = MessageShape::WildcardStub;
        line.to = {x + 3, barEdge(m.receiver, false)};
        line.from = {x - 9, barEdge(m.receiver, false) - 9};
        return line;
    }
    line.shape = ended(m.sender) ? MessageShape::UnmatchedReceive : MessageShape::Awaited;
    const bool below = m_scene.layout.isAbove(m.receiver, m.sender);
    if (axis == Axis::Logical) { // the missing message points forward too
        const double from = edge(m.sender) - 16;
        line.from = {from, barEdge(m.sender, !below)};
        line.to = {std::max(from + 10, px(m_model.nowEdge(m.receiver, axis)) - 4), barEdge(m.receiver, below)};
        return line;
    }
    line.to = {x + 3, barEdge(m.receiver, below)};
    line.from = {std::max(edge(m.sender), x + 10), barEdge(m.sender, !below)};
    return line;
}

void GeometryBuilder::buildPending(std::vector<std::uint32_t> inView) {
    // Even these are bounded, or a program with a million lost messages could not be looked at.
    constexpr std::size_t kMost = 5000;
    std::vector<int> crowd(std::size_t(m_model.ranks()), 0);
    const auto listed = m_model.openMessages();
    std::erase_if(inView, [listed](std::uint32_t index) { return std::ranges::binary_search(listed, index); });
    inView.insert(inView.end(), listed.begin(), listed.end());
    for (const std::uint32_t index : inView) {
        const TrackMessage m = m_model.message(index);
        const bool open = !m.matched() && m.state != MessageState::Cancelled && m.state != MessageState::Early;
        const auto line = open && !m.filtered ? pendingLineOf(index, m, crowd) : std::nullopt;
        if (!line) {
            continue;
        }
        const double left = std::min(line->from.x(), line->to.x());
        const double right = std::max(line->from.x(), line->to.x());
        const double top = std::min(line->from.y(), line->to.y());
        const double bottom = std::max(line->from.y(), line->to.y());
        if (right < -kMargin || left > m_scene.view.width + kMargin || bottom < -kMargin ||
            top > m_scene.layout.viewportHeight + kMargin) {
            continue;
        }
        ++m_out.messagesInView;
        if (m_out.pending.size() < kMost) {
            m_out.pending.push_back(*line);
            ++m_out.messagesShown;
        }
    }
}

} // namespace stopline::viewer
