#include "viewer/paint/still_picture.h"

#include "viewer/geometry/share_rows.h"
#include "viewer/model/call_text.h"
#include "viewer/paint/diagram_painter.h"

#include <QPainter>

namespace stopline::viewer {

StillPicture::StillPicture(const DiagramModel& model, const QSize& size, const QFont& font, bool stops)
    : m_model(model), m_size(size), m_font(font), m_frame(FrameLayout::of(size, font, model.ranks(), stops)) {
    m_frame.legendButton = QRect(size.width(), m_frame.corner.top(), 0, 0); // nothing could be clicked
}

void StillPicture::build(Scene scene, std::vector<ChainLink> chain) {
    const int height = m_frame.plot.height();
    scene.layout = {m_model.ranks(), RowLayout::fittingRowHeight(m_model.ranks(), height), 0, height};
    m_geometry = GeometryBuilder(m_model, scene).build();
    refineShares(m_model, m_geometry, replay::Deadline(std::chrono::milliseconds(100)));
    m_content.axis = scene.axis;
    m_content.rows = scene.rows;
    m_content.ticks = rulerTicks(scene.view, scene.axis, QFontMetrics(m_font));
    if (m_model.empty()) {
        m_content.cornerText = QStringLiteral("No MPI call is recorded yet.");
    } else if (m_geometry.messagesHidden) {
        m_content.cornerText = QStringLiteral("Zoom in to see messages.");
    } else {
        m_content.cornerText = QString();
    }
    for (const RulerTick& tick : m_content.ticks) {
        m_geometry.grid.push_back(tick.pixel);
    }
    m_chain.setLinks(std::move(chain));
    m_chain.place(m_model, m_geometry);
}

QImage StillPicture::paint(const Palette& palette, double scale) const {
    QImage image(m_size * scale, QImage::Format_RGB32);
    image.setDevicePixelRatio(scale);
    image.fill(palette.background);
    DiagramPainter plot(palette);
    plot.setFont(m_font);
    plot.setBoxLabel([this](replay::CallRef call, int width) {
        return boxLabelText(*m_model.timeline(), call, QFontMetrics(m_font), width);
    });
    QPainter painter(&image);
    painter.setFont(m_font);
    painter.save();
    painter.setClipRect(m_frame.plot);
    painter.translate(m_frame.plot.topLeft());
    plot.paint(painter, m_geometry);
    m_chain.paint(painter, palette);
    painter.restore();
    const QRect strip = m_frame.overview;
    const QImage overview =
        strip.isEmpty() ? QImage()
                        : overviewImage(m_model, m_content.axis, palette, strip.width(), strip.height() - 1);
    const FramePainter frame(palette, m_font);
    frame.paint(painter, m_frame, m_content, m_geometry, overview);
    if (!strip.isEmpty() && !m_model.empty()) {
        frame.paintLens(painter, strip,
                        lensOf(m_geometry.view, wholeView(m_model, m_content.axis, strip.width())));
    }
    return image;
}

} // namespace stopline::viewer
