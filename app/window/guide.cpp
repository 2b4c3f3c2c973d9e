#include "app/window/guide.h"

#include "app/window/guide_search.h"

#include <QFile>
#include <QHBoxLayout>
#include <QListWidget>
#include <QRegularExpression>
#include <QTextBrowser>
#include <QTextTable>

// Q_INIT_RESOURCE cannot be used in a namespace.
static void registerManual() {
    Q_INIT_RESOURCE(manual);
}

namespace stopline::app {

namespace {

struct GuidePage {
    QString title;
    QString path; ///< From the repository root, which is also the root of the resources.
};

QString pageText(const QString& path) {
    QFile file(QStringLiteral(":/") + path);
    return file.open(QIODevice::ReadOnly) ? QString::fromUtf8(file.readAll()) : QString();
}

/// The README, the index, and then the pages in the order of the index.
QList<GuidePage> guidePages() {
    registerManual();
    const QString folder = QStringLiteral("resources/docs/");
    QList<GuidePage> pages{{Guide::tr("Overview"), QStringLiteral("README.md")},
                           {Guide::tr("Index"), folder + QStringLiteral("index.md")}};
    const QRegularExpression row(QStringLiteral(R"(\n\| \[([^\]]+)\]\(([^)]+)\))"));
    const QString index = pageText(pages.last().path);
    for (const auto& match : row.globalMatch(index)) {
        pages.append({match.captured(1), folder + match.captured(2)});
    }
    return pages;
}

GuideIndex makeGuideIndex() {
    GuideIndex index;
    for (const GuidePage& page : guidePages()) {
        index.addPage(QUrl(QStringLiteral("qrc:/") + page.path), page.title, pageText(page.path));
    }
    return index;
}

/// Scales screenshots to the width of the page, and gives tables plain borders.
class PageView : public QTextBrowser {
  public:
    using QTextBrowser::QTextBrowser;

    QVariant loadResource(int type, const QUrl& name) override {
        const QVariant resource = QTextBrowser::loadResource(type, name);
        // While the page changes, the old page's pictures are sought relative to the new one.
        if (type != QTextDocument::ImageResource || resource.toByteArray().isEmpty()) {
            return resource;
        }
        const int pixels = qRound(fontMetrics().averageCharWidth() * 100 * devicePixelRatio());
        QImage image = QImage::fromData(resource.toByteArray()).scaledToWidth(pixels, Qt::SmoothTransformation);
        image.setDevicePixelRatio(devicePixelRatio());
        return image;
    }

  protected:
    void doSetSource(const QUrl& name, QTextDocument::ResourceType type) override {
        QTextBrowser::doSetSource(name, type);
        for (QTextFrame* frame : document()->rootFrame()->childFrames()) {
            if (auto* table = qobject_cast<QTextTable*>(frame)) {
                QTextTableFormat format = table->format();
                format.setBorderCollapse(true);
                format.setBorderBrush(palette().mid());
                format.setCellPadding(4);
                format.setTopMargin(8);
                format.setBottomMargin(12);
                table->setFormat(format);
            }
        }
    }
};

} // namespace

QString guideText() {
    QString text;
    for (const GuidePage& page : guidePages()) {
        text += pageText(page.path) + u'\n';
    }
    static const QRegularExpression picture(QStringLiteral("!\\[([^\\]]*)\\]\\([^)]*\\)"));
    return text.replace(picture, QStringLiteral("*(Picture: \\1)*"));
}

Guide::Guide(QWidget* parent) : QDialog(parent), m_view(new PageView(this)) {
    setWindowTitle(tr("Stopline: user guide"));
    setWindowFlag(Qt::WindowMaximizeButtonHint);
    m_view->setObjectName(QStringLiteral("guide"));
    m_view->setFrameShape(QFrame::NoFrame);
    m_view->setOpenExternalLinks(true);
    m_view->document()->setDocumentMargin(16);

    auto* contents = new QListWidget(this);
    contents->setObjectName(QStringLiteral("guidePages"));
    contents->setAccessibleName(tr("Pages"));
    QList<QUrl> addresses;
    for (const GuidePage& page : guidePages()) {
        contents->addItem(page.title);
        addresses << QUrl(QStringLiteral("qrc:/") + page.path);
    }
    connect(contents, &QListWidget::currentRowChanged, this, [this, addresses](int row) { m_view->setSource(addresses.value(row)); });
    connect(m_view, &QTextBrowser::sourceChanged, contents, [contents, addresses](const QUrl& address) {
        const QSignalBlocker quiet(contents);
        contents->setCurrentRow(int(addresses.indexOf(address.adjusted(QUrl::RemoveFragment))));
    });
    contents->setCurrentRow(0);

    auto* search = new GuideSearch(contents, m_view, makeGuideIndex, this);
    const int letter = fontMetrics().averageCharWidth();
    search->setFixedWidth(std::max(contents->sizeHintForColumn(0) + 6 * letter, 36 * letter));
    search->setFocus();

    auto* layout = new QHBoxLayout(this);
    layout->setContentsMargins(0, 0, 0, 0);
    layout->addWidget(search);
    layout->addWidget(m_view);
    resize(search->width() + letter * 120, fontMetrics().lineSpacing() * 46);
}

} // namespace stopline::app
