#include "app/window/file_question.h"

#include "replay/session/session.h"
#include "replay/session/session_parts.h"

#include <QMessageBox>
#include <QPointer>
#include <QPushButton>

namespace stopline::app {

void askAboutUnprotectedFiles(replay::Session& session, QWidget* window) {
    session.parts().jobFiles.setAsker([parent = QPointer<QWidget>(window)](
                                          const QString& text, const std::function<void(bool)>& answer) {
        auto* box = new QMessageBox(QMessageBox::Warning, QObject::tr("Unprotected files"),
                                    QObject::tr("Going back may run the program again.\n\n%1").arg(text),
                                    QMessageBox::Cancel, parent);
        box->setTextFormat(Qt::PlainText);
        box->setAttribute(Qt::WA_DeleteOnClose);
        const QPushButton* proceed = box->addButton(QObject::tr("Go Back Anyway"), QMessageBox::AcceptRole);
        box->setDefaultButton(QMessageBox::Cancel);
        QObject::connect(box, &QDialog::finished, box,
                         [box, proceed, answer] { answer(box->clickedButton() == proceed); });
        box->open();
    });
}

} // namespace stopline::app
